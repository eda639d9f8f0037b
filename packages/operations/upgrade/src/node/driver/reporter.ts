import { hostname } from 'node:os';
import { writeFileAtomically } from '@trireme/adapter-system';
import { Semaphore, TaskGroup } from '@trireme/async';
import { CodedError, messageOf } from '@trireme/base';
import { sleep, type Time } from '@trireme/ports';
import type { Outcome } from '../../host/drive.ts';
import type { ObservedCluster } from './observe-cluster.ts';
import { beatMs, type UpgradeRecord, writeRecord } from './upgrade-record.ts';

/** Keeps the record in `file`, for the command on this machine, and in the cluster. */
export function startReporter(
  time: Time,
  file: string,
  observed: ObservedCluster,
  first: Omit<UpgradeRecord, 'machine' | 'beat'>,
  replaces: string | undefined,
) {
  let record: UpgradeRecord = { ...first, machine: hostname(), beat: 0 };
  let other: UpgradeRecord | undefined;
  let lockProblem: string | undefined;
  const mutex = new Semaphore(1);
  const change = (fields: Partial<UpgradeRecord>): void => {
    record = { ...record, ...fields };
    try {
      writeFileAtomically(file, JSON.stringify(record), 0o600);
    } catch (error) {
      // A full disk must not keep the cluster from going back.
      console.error(`cannot write ${file}: ${messageOf(error)}`);
    }
  };
  const publish = async (): Promise<boolean> => {
    change({ beat: record.beat + 1 });
    const api = observed.api();
    try {
      other ??= api && (await writeRecord(api, record, replaces));
    } catch (error) {
      lockProblem = messageOf(error);
      return false;
    }
    if (other)
      throw new CodedError(
        'busy',
        `Another upgrade or reboot runs, from ${other.machine}. To follow it, run the command again`,
      );
    return true;
  };
  const holdLock = (): Promise<boolean> => mutex.run(publish);
  const tasks = new TaskGroup((name, error) => console.error(`cannot ${name}: ${messageOf(error)}`));
  tasks.start('report the progress', async (signal) => {
    while (!signal.aborted) {
      await holdLock().catch(() => undefined);
      await sleep(time, beatMs, signal);
    }
  });
  const say = (text: string): void => {
    console.error(new Date().toISOString(), text);
    change({ lines: [...record.lines, text] });
  };
  return {
    ports: { time, holdLock, lockProblem: () => lockProblem, say },
    /** Keeps the lock for this long after the last beat. Returns the lines so far. */
    async announceSilence(silenceMs: number): Promise<readonly string[]> {
      change({ silenceMs });
      if (!(await holdLock())) throw new CodedError('no-lock', `write the lock: ${lockProblem}`);
      return record.lines;
    },
    /** The cluster gets the outcome first, so that the next command finds the lock free. A second outcome is only logged. */
    async finish(result: Outcome | Promise<Outcome>): Promise<void> {
      const outcome = await Promise.resolve(result).catch((error) => ({ isSuccess: false, text: messageOf(error) }));
      console.error(new Date().toISOString(), outcome.text);
      if (record.outcome) return;
      await tasks.stop();
      if (!other) await writeLastRecord(time, observed, { ...record, outcome }, replaces);
      change({ outcome });
    },
  };
}

async function writeLastRecord(
  time: Time,
  observed: ObservedCluster,
  record: UpgradeRecord,
  replaces: string | undefined,
): Promise<void> {
  for (let tries = 0; tries < 5; tries++) {
    try {
      const api = observed.api();
      if (api) await writeRecord(api, record, replaces);
      return;
    } catch {
      await sleep(time, 1000);
      await observed.observe();
    }
  }
}

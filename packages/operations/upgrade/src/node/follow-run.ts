import { CodedError, messageOf } from '@trireme/base';
import { type HttpTransport, sleep, type Time } from '@trireme/ports';
import type { Outcome } from '../host/drive.ts';
import type { ObservedCluster } from './driver/observe-cluster.ts';
import { readRecord, staleMs, type UpgradeRecord } from './driver/upgrade-record.ts';

export type Say = (text: string) => void;

const pollMs = 1000;
/** A cluster of one member is down for both tries of its worker. */
const longestOutageMs = 600_000;

/** Follows another driver that runs already. Its outcome counts if it has the same goal. */
export async function followEarlier(
  time: Time,
  observed: ObservedCluster,
  goal: Pick<UpgradeRecord, 'id' | 'version' | 'wish'>,
  say: Say,
): Promise<{ readonly outcome?: Outcome; readonly stoppedId?: string }> {
  const api = observed.api();
  // A rollback must also work while the API does not.
  const { record } = (await (api && readRecord(api).catch(() => undefined))) ?? {};
  if (!record || record.outcome || record.id === goal.id) return {};
  say(`An earlier run from ${record.machine} has not ended. Following it`);
  const outcome = await followRecord(time, observed, record.id, say);
  if (!outcome) return { stoppedId: record.id };
  if (record.version === goal.version && record.wish === goal.wish) return { outcome };
  return { outcome: { isSuccess: false, text: `${outcome.text}. That run had another goal: run this command again` } };
}

/** Prints the lines of a driver on another machine. Undefined if it stops without an outcome, or if a rival has the lock. */
export async function followRecord(
  time: Time,
  observed: ObservedCluster,
  id: string,
  say: Say,
  isRival: (other: UpgradeRecord) => boolean = () => false,
): Promise<Outcome | undefined> {
  let last: UpgradeRecord | undefined;
  let changedAtMs = time.monotonic();
  let answeredAtMs = changedAtMs;
  for (; time.monotonic() - changedAtMs < (last?.silenceMs ?? staleMs); await sleep(time, pollMs)) {
    try {
      const found = await readFromCluster(observed);
      if (found && found.id !== id && isRival(found)) return undefined;
      const record = found?.id === id ? found : undefined;
      answeredAtMs = time.monotonic();
      for (const line of record?.lines.slice(last?.lines.length ?? 0) ?? []) say(line);
      if (record?.outcome) return record.outcome;
      if (record && record.beat !== last?.beat) changedAtMs = answeredAtMs;
      last = record ?? last;
    } catch (error) {
      // The driver cannot write either.
      changedAtMs = time.monotonic();
      if (changedAtMs - answeredAtMs > longestOutageMs + (last?.silenceMs ?? 0))
        throw new CodedError(
          'not-ready',
          `follow the run: ${messageOf(error)}. It goes on without this command. See ./trireme status`,
        );
    }
  }
  return undefined;
}

async function readFromCluster(observed: ObservedCluster): Promise<UpgradeRecord | undefined> {
  try {
    const { record } = await readRecord(observed.api() as HttpTransport);
    return record;
  } catch (error) {
    // That member may be restarting. The next try takes another.
    await observed.observe();
    throw error;
  }
}

import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import type { FaultName } from './faults/registry.ts';
import type { Answer, Order } from './runner/main.ts';
import type { Report } from './runner/report.ts';
import { openTestbed } from './testbed/open-testbed.ts';
import type { Site } from './testbed/site.ts';

/** A cluster of real processes on this machine, for fault injection. */
export interface Driver {
  run(fault: FaultName, options?: { readonly seconds?: number }): Promise<Report>;
  /** Removes everything. If a run had problems, it keeps logs and histories and returns their directory. */
  close(): Promise<string | undefined>;
}

const closeMs = 60_000;

/** Namespaces and disks, and a process in the clients' namespace that starts the members and injects faults. */
export interface Session {
  readonly site: Site;
  /** Rejects if the order fails. */
  ask(order: Order): Promise<Answer>;
  /** Removes everything. With `keepLogs` it keeps logs and histories and returns their directory. */
  close(keepLogs: boolean): Promise<string | undefined>;
}

export async function openSession(): Promise<Session> {
  const testbed = await openTestbed();
  const { site } = testbed;
  const program = [process.execPath, join(import.meta.dirname, 'runner/main.ts')];
  const child = spawn('nsenter', [`--net=/run/netns/${site.clientNamespace}`, ...program], {
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
  return {
    site,
    async ask(order) {
      const answer = await exchange(child, order);
      if (answer.type === 'failed') throw new Error(answer.reason);
      return answer;
    },
    async close(keepLogs) {
      const gone = new Promise<void>((resolve) => child.once('exit', () => resolve()));
      if (child.exitCode === null && child.signalCode === null) {
        const timer = setTimeout(() => child.kill('SIGKILL'), closeMs);
        child.disconnect();
        await gone;
        clearTimeout(timer);
      }
      return testbed.close({ keepLogs });
    },
  };
}

export async function openDriver(options: { readonly verbose?: boolean } = {}): Promise<Driver> {
  const { site, ask, close } = await openSession();
  let bad = false;
  try {
    await ask({ type: 'open', site, verbose: options.verbose ?? false });
  } catch (error) {
    throw new Error(`the cluster did not start; its logs are in ${await close(true)}`, { cause: error });
  }
  return {
    async run(fault, { seconds = 0 } = {}) {
      // Set until a run passes, so that an aborted run keeps its logs.
      const before = bad;
      bad = true;
      const answer = await ask({ type: 'run', fault, seconds });
      if (answer.type !== 'report') throw new Error(`asked to run ${fault}, the runner answered ${answer.type}`);
      bad = before || answer.report.problems.length > 0;
      return answer.report;
    },
    close: () => close(bad),
  };
}

function exchange(child: ChildProcess, order: Order): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const ended = (): void => reject(new Error('the runner ended before it answered'));
    child.once('exit', ended);
    child.once('message', (answer) => {
      child.off('exit', ended);
      resolve(answer as Answer);
    });
    child.send(order);
  });
}

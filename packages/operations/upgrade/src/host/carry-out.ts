import { messageOf } from '@trireme/base';
import type { Job, Order } from '@trireme/upgrade-api';

export type JobResult = Pick<Job, 'state' | 'problem'>;

/** The machine of one member or node, for one order. A write is durable when its call returns. */
export interface JobPorts {
  /** The id of the last order, if it has no result. */
  unfinished(): string | undefined;
  /** Records that this process carries out the order. */
  begin(): void;
  /** Makes the next boot call `carryOut` for this order again. */
  resumeAtBoot(): void;
  /** Need not be durable. */
  cancelResume(): void;
  /** Can be repeated after a power cut at any point. Rejects only before it has stopped the part. */
  work(): Promise<JobResult>;
  report(result: JobResult): void;
}

/** Carries out an order to its end, also across power cuts: the part then runs a version that has passed its checks, or the former. */
export async function carryOut(ports: JobPorts, { id, type }: Order, isAfterBoot: boolean): Promise<void> {
  if (isAfterBoot && ports.unfinished() !== id) return ports.cancelResume();
  // An installation changes nothing that runs, so the next command can simply repeat it.
  const restarts = type !== 'prepare';
  const attempt = async (): Promise<JobResult> => {
    ports.begin();
    if (restarts) ports.resumeAtBoot();
    return ports.work();
  };
  ports.report(await attempt().catch((error) => ({ state: 'failed', problem: messageOf(error) }) as const));
  if (restarts) ports.cancelResume();
}

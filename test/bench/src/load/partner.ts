import { existsSync, writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';

/** Two load generators that measure at the same time tell each other their progress by files whose paths begin like this. */
export interface Partners {
  readonly own: string;
  readonly other: string;
}

export function announce({ own }: Partners, step: 'ready' | 'done'): void {
  writeFileSync(`${own}.${step}`, '');
}

/** Waits until the other generator is ready too. If that one has failed, the job's time limit ends the wait. */
export async function meetPartner(partners: Partners | undefined): Promise<void> {
  if (!partners) return;
  announce(partners, 'ready');
  while (!existsSync(`${partners.other}.ready`)) await delay(5);
}

/** The side that is left alone gets faster, so its measurement ends too. */
export async function whenEitherIsDone({ own, other }: Partners): Promise<void> {
  while (!existsSync(`${own}.done`) && !existsSync(`${other}.done`)) await delay(20);
}

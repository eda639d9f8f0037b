import { setTimeout as sleep } from 'node:timers/promises';
import type { Rig } from './rig.ts';

const restMs = 60_000;
const sumMemory = `cat /proc/[0-9]*/smaps_rollup 2>/dev/null | awk '$1 == "Pss:" { all += $2 } $1 == "Pss_Anon:" { own += $2 } END { print all, own }'`;

export const measureHeading = `| nodes | \`up\`, median of 3, s | PSS after a minute, MB | of that not from files |\n|---|---|---|---|`;

/** Measures a new cluster of one member and one node, once the image exists. Memory is the growth of all processes, also the engine's. */
export async function measure({ laptop, machine }: Rig, driver: string): Promise<string> {
  const type = (line: string) => laptop.type(`/shared/trireme ${line}`, driver === 'direct' ? 'root' : 'ada');
  const memoryMb = async (): Promise<readonly number[]> => {
    const texts = await Promise.all([laptop, machine()].map((box) => box.type(sumMemory, 'root')));
    return [0, 1].map((at) => texts.reduce((sum, text) => sum + Number(text.split(' ')[at]) / 1024, 0));
  };
  const up = `up --members 1 --nodes 1 --runtime containerd --driver ${driver}`;
  await type(up);
  const seconds: number[] = [];
  let before: readonly number[] = [];
  for (let round = 0; round < 3; round++) {
    await type('down --purge');
    before = await memoryMb();
    const startedMs = performance.now();
    await type(up);
    seconds.push((performance.now() - startedMs) / 1000);
  }
  await sleep(restMs);
  const growth = (await memoryMb()).map((mb, at) => Math.round(mb - (before[at] ?? 0)));
  await type('down --purge');
  return `| ${[driver, seconds.toSorted((a, b) => a - b)[1]?.toFixed(1), ...growth].join(' | ')} |`;
}

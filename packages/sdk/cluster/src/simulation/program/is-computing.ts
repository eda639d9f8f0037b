import { readdirSync, readFileSync } from 'node:fs';

/** True if a thread of the process or of its descendants runs, or waits for a CPU. Always false without Linux's /proc. */
export function isComputing(pid: number | string): boolean {
  return attempt(() =>
    readdirSync(`/proc/${pid}/task`).some((thread) => {
      const read = (name: string): string => readFileSync(`/proc/${pid}/task/${thread}/${name}`, 'utf8');
      // The state follows the name, which is in parentheses and may contain any character.
      const runs = attempt(() => /\) R [^)]*$/.test(read('stat')));
      return runs || attempt(() => read('children').split(' ').filter(Boolean).some(isComputing));
    }),
  );
}

/** Processes and threads can end at any time. */
function attempt(test: () => boolean): boolean {
  try {
    return test();
  } catch {
    return false;
  }
}

import { pause } from '@trireme/adapter-node-os';

/** Repeats `work` while it throws. After the limit, its error passes. */
export async function until<T>(limitMs: number, work: () => Promise<T>): Promise<T> {
  for (const endMs = performance.now() + limitMs; ; await pause(300)) {
    try {
      return await work();
    } catch (error) {
      if (performance.now() > endMs) throw error;
    }
  }
}

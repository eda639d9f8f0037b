import { getHeapStatistics } from 'node:v8';
import { onMajorCollection } from './major-collections.ts';

/** V8 ends the process if the heap is full. The limit leaves room for deletions, which need some hundred bytes for each key. */
const fullShare = 0.7;

/** Measures the heap after each major garbage collection, since only then it contains no garbage. */
export interface HeapGauge {
  /** Undefined if there is enough memory; otherwise the used size and the limit. */
  readonly shortage: { readonly usedMb: number; readonly limitMb: number } | undefined;
}

export function createHeapGauge(): HeapGauge {
  let shortage: HeapGauge['shortage'];
  // V8's limit includes the young generation, which holds nothing for long.
  const oldMb = process.execArgv.findLast((flag) => flag.startsWith('--max-old-space-size='))?.split('=')[1];
  const limit = Number(oldMb) * 2 ** 20 || getHeapStatistics().heap_size_limit;
  onMajorCollection(() => {
    const { used_heap_size: used } = getHeapStatistics();
    const inMb = (bytes: number): number => Math.round(bytes / 2 ** 20);
    shortage = used > fullShare * limit ? { usedMb: inMb(used), limitMb: inMb(limit) } : undefined;
  });
  return {
    get shortage() {
      return shortage;
    },
  };
}

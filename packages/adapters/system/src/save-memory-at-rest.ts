import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { onMajorCollection } from './major-collections.ts';
import { trimMalloc } from './trim-malloc.ts';
import { growYoungWithHeap } from './young-generation.ts';

const checkMs = 5000;
/** A process is at rest when it has used less than this share of a core in each of the last `quietChecks` intervals. */
const restShare = 0.05;
const quietChecks = 3;
const busyShare = 0.15;
/** V8 collects a heap of 40 MB after a few MB of growth, which costs a busy member a tenth of its CPU time. */
const busyGrowthBytes = 100 * 2 ** 20;

/** V8 would let a large heap double, and five thousand nodes would not fit into 4 GB. */
export function busyGrowthPercent(heapBytes: number): number {
  return Math.max(60, Math.min(200, Math.round((100 * busyGrowthBytes) / heapBytes)));
}

/**
 * Makes this process return unused memory to the system about 30 s after a burst of work. V8 alone waits for minutes. Its memory
 * saver mode ends that wait, and the collection is incremental. Under load the mode multiplies collections, so it is on only from
 * the start of a rest until the next collection. The C library returns its part at the start of a rest, and after each collection
 * during it. A busy process gets more room for garbage instead.
 */
export function saveMemoryAtRest(): void {
  // Few young objects survive, so waking other threads costs more than their help saves.
  setFlagsFromString('--no-parallel-scavenge');
  // Otherwise V8 collects the whole heap, however large, each time when new buffers have taken 64 MB.
  setFlagsFromString('--external-memory-accounted-in-global-limit');
  // Otherwise, after one slow moment, V8 makes the objects of all later requests in the old generation.
  setFlagsFromString('--no-allocation-site-pretenuring');
  // Each connection keeps a few bytes of this pool, and with them all of it.
  Buffer.poolSize = 8 * 1024;
  growYoungWithHeap();
  let last = process.cpuUsage();
  let quiet = 0;
  let isSaving = false;
  const setSaving = (wanted: boolean): void => {
    if (wanted !== isSaving) setFlagsFromString(wanted ? '--memory-saver-mode' : '--no-memory-saver-mode');
    isSaving = wanted;
  };
  let isTrimmed = false;
  let growthPercent = 0;
  onMajorCollection(() => {
    setSaving(false);
    isTrimmed = false;
  });
  setInterval(() => {
    const now = process.cpuUsage();
    const cpuMs = (now.user + now.system - last.user - last.system) / 1000;
    last = now;
    quiet = cpuMs < restShare * checkMs ? quiet + 1 : 0;
    const wanted =
      cpuMs > busyShare * checkMs
        ? busyGrowthPercent(getHeapStatistics().used_heap_size)
        : quiet >= quietChecks
          ? 0
          : growthPercent;
    if (wanted !== growthPercent) setFlagsFromString(`--heap-growing-percent=${wanted}`);
    growthPercent = wanted;
    if (quiet === 0 || quiet === quietChecks) setSaving(quiet > 0);
    if (quiet >= quietChecks && !isTrimmed) trimMalloc();
    isTrimmed = quiet >= quietChecks;
  }, checkMs).unref();
}

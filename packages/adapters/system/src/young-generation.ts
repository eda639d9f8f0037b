import { PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';

/** Two halves of 16 MiB. Requests of a small cluster end before one is full. */
const usualBytes = 32 * 2 ** 20;

/** `youngBytes` counts both halves. V8 reports a little less than their capacity. */
function mayDouble(youngBytes: number, oldBytes: number): boolean {
  return 1.5 * youngBytes < Math.max(usualBytes, oldBytes / 4);
}

/**
 * Lets the young generation grow up to its limit only beside a large heap. With thousands of nodes, hundreds of requests are in
 * progress, and a small one would copy each twice. V8 alone would give every busy process the largest one.
 */
export function growYoungWithHeap(): void {
  let isAllowed = true;
  new PerformanceObserver(() => {
    const spaces = getHeapSpaceStatistics();
    const sizeOf = (name: string): number => spaces.find((space) => space.space_name === name)?.space_size ?? 0;
    if (isAllowed === mayDouble(sizeOf('new_space'), sizeOf('old_space'))) return;
    isAllowed = !isAllowed;
    setFlagsFromString(`--semi-space-growth-factor=${isAllowed ? 2 : 1}`);
  }).observe({ entryTypes: ['gc'] });
}

import { constants, PerformanceObserver } from 'node:perf_hooks';

/** Calls `listener` after each garbage collection of the whole heap. */
export function onMajorCollection(listener: () => void): void {
  new PerformanceObserver((list) => {
    const collections = list.getEntries() as readonly { readonly detail?: { readonly kind?: number } }[];
    if (collections.some(({ detail }) => detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR)) listener();
  }).observe({ entryTypes: ['gc'] });
}

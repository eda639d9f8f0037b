import { mebibyte } from '@trireme/base';
import type { Usage, UsageResources, UsageSeries } from '../usage.ts';
import { knownOf, peakOf } from './usage-values.ts';

/** Requests for the containers of one name. */
export interface Suggestion {
  readonly container: string;
  /** Those of the pod that ran last. */
  readonly requests: UsageResources;
  readonly suggested: { readonly cpu: number; readonly memory: number };
  /** The number of pods, and the time in which any of them was measured. */
  readonly pods: number;
  readonly seconds: number;
  /** A limit that the usage has come close to. The container may need more than it could take. */
  readonly limited: readonly ('cpu' | 'memory')[];
}

const margin = 1.15;

/**
 * CPU: the 90th percentile of the steps, because a container that needs more only waits. Memory: the peak, because a container that
 * needs more is evicted. Both with a margin of 15 %. `usage` has the level `container`.
 */
export function suggestRequests({ series, stepSeconds }: Usage): readonly Suggestion[] {
  const lastStep = ({ cpu }: UsageSeries): number => cpu.findLastIndex((value) => value !== null);
  const measured = series.filter((each) => lastStep(each) >= 0).sort((a, b) => lastStep(b) - lastStep(a));
  const suggestions = [...Map.groupBy(measured, ({ container }) => container)].map(([container, own]): Suggestion => {
    const { requests, limits, cpu: steps } = own[0] as UsageSeries;
    const cores = own.flatMap(({ cpu }) => knownOf(cpu)).sort((a, b) => a - b);
    const used = {
      cpu: cores[Math.ceil(cores.length * 0.9) - 1] ?? 0,
      memory: peakOf(own.flatMap(({ memoryPeak }) => memoryPeak)) ?? 0,
    };
    const roundedUp = (value: number, unit: number): number =>
      Math.max(1, Math.ceil((value * margin) / unit - 1e-9)) * unit;
    return {
      container,
      requests,
      suggested: { cpu: roundedUp(used.cpu * 1000, 5) / 1000, memory: roundedUp(used.memory, 4 * mebibyte) },
      pods: own.length,
      seconds: steps.filter((_, step) => own.some(({ cpu }) => cpu[step] !== null)).length * stepSeconds,
      limited: (['cpu', 'memory'] as const).filter(
        (name) => used[name] >= 0.9 * (limits[name] ?? Number.POSITIVE_INFINITY),
      ),
    };
  });
  return suggestions.sort((a, b) => (a.container < b.container ? -1 : 1));
}

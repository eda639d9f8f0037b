import { CodedError } from '@trireme/base';
import { defaultEvictionPolicy, type EvictionPolicy, type ImageDiskLimits } from '@trireme/kubelet';
import { defaults, type SectionOptions } from '@trireme/settings';

export type EvictionOptions = SectionOptions<'eviction'>;

export function evictionPolicy(options: EvictionOptions): EvictionPolicy {
  const { evictionHard, evictionSoft, evictionSoftGracePeriod, evictionMinimumReclaim } = options;
  const hard = evictionHard
    ? [...evictionHard].map(([signal, value]) => ({ signal, value, graceMs: 0 }))
    : defaultEvictionPolicy.thresholds;
  const soft = [...(evictionSoft ?? [])].map(([signal, value]) => {
    const graceMs = evictionSoftGracePeriod?.get(signal);
    if (graceMs !== undefined) return { signal, value, graceMs };
    throw new CodedError(
      'no-grace-period',
      `agent: --eviction-soft ${signal} needs a grace period. Add: --eviction-soft-grace-period ${signal}=90s`,
    );
  });
  return {
    thresholds: [...hard, ...soft].map((each) => ({ ...each, minReclaim: evictionMinimumReclaim?.get(each.signal) })),
    transitionMs: options.evictionPressureTransitionPeriod ?? defaults.evictionPressureTransitionPeriod,
    maxPodGraceSeconds: options.evictionMaxPodGracePeriod ?? defaults.evictionMaxPodGracePeriod,
  };
}

export function imageDiskLimits(options: EvictionOptions): ImageDiskLimits {
  const high = options.imageGcHighThreshold ?? defaults.imageGcHighThreshold;
  const low = options.imageGcLowThreshold ?? defaults.imageGcLowThreshold;
  if (low < high) return { highUsage: high / 100, lowUsage: low / 100 };
  throw new CodedError(
    'image-thresholds',
    `agent: --image-gc-high-threshold ${high} must be greater than --image-gc-low-threshold ${low}`,
  );
}

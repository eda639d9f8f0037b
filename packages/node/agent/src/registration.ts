import { CodedError, parseCidr, splitRanges } from '@trireme/base';
import type { Taint } from '@trireme/schema/types/core/v1';
import { defaults, type SectionOptions } from '@trireme/settings';

/** The kubelet's flags for its Node. `nodeLabel` and `nodeTaint` are k3s's names. */
type RegistrationOptions = Partial<SectionOptions<'node'>>;

/** The first address of a range and that of the bridge, and in IPv4 the last. */
const reservedAddresses = { 32: 3, 128: 2 } as const;

export function labelsOf({ nodeLabels, nodeLabel }: RegistrationOptions): Readonly<Record<string, string>> {
  return { ...nodeLabels, ...nodeLabel };
}

/** A Node may have one taint for each key and effect, so the last one counts. */
export function taintsOf({ registerWithTaints = [], nodeTaint = [] }: RegistrationOptions): readonly Taint[] {
  return [
    ...new Map([...registerWithTaints, ...nodeTaint].map((taint) => [`${taint.key}:${taint.effect}`, taint])).values(),
  ];
}

/** Throws 'too-many-pods' if the option promises more pods than the node's ranges have addresses. */
export function maxPodsOf({ maxPods }: RegistrationOptions, podCidr: string): number {
  if (maxPods === undefined) return defaults.maxPods;
  for (const range of splitRanges(podCidr)) {
    const { bits, prefix } = parseCidr(range);
    const room = 2 ** (bits - prefix) - reservedAddresses[bits as 32 | 128];
    if (maxPods > room)
      throw new CodedError(
        'too-many-pods',
        `agent: --max-pods is ${maxPods}, but the node's range ${range} has addresses for ${room} pods. Lower it, or join the node with a larger --pod-cidr`,
      );
  }
  return maxPods;
}

import {
  type Cidr,
  cidrContains,
  cidrsOverlap,
  familiesOf,
  ipFamilyOf,
  parseCidr,
  parseIp,
  splitRanges,
} from '@trireme/base';
import type { ClusterSettings, SettingValues } from '@trireme/membership';
import type { Node } from '@trireme/schema/types/core/v1';
import { isForeignNode, isOlder, versionOfKubelet } from '@trireme/upgrade-api';

/** The first release whose nodes learn of added ranges. */
const firstRelease = '0.4.0';

/** '' if there are none. */
export const extraPodCidrOf = (values: SettingValues | undefined): string => String(values?.extraPodCidr ?? '');

const overlaps = (a: string, b: string): boolean => cidrsOverlap(parseCidr(a), parseCidr(b));

function covers(range: string, block: string): boolean {
  return overlaps(range, block) && parseCidr(range).prefix <= parseCidr(block).prefix;
}

/** A node's address in a tunnel follows from the last 40 bits of its /64. */
function tunnelPart(range: string): Cidr {
  const cidr = parseCidr(range);
  return { ...cidr, base: BigInt.asUintN(104, cidr.base) };
}

/** Why the ranges do not fit those of the cluster; undefined if they do. */
export function extraRangesProblem(
  extra: string,
  { podCidr, serviceCidr }: Pick<ClusterSettings['network'], 'podCidr' | 'serviceCidr'>,
): string | undefined {
  const ofPods = [...splitRanges(podCidr)];
  for (const range of splitRanges(extra)) {
    if (!familiesOf(podCidr).includes(ipFamilyOf(range)))
      return `${range} is ${ipFamilyOf(range)}, which the pods of this cluster do not have. Leave it out`;
    const used = [...ofPods, ...splitRanges(serviceCidr)].find((each) => overlaps(each, range));
    if (used)
      return `${range} overlaps ${used}, a range of ${ofPods.includes(used) ? 'pods' : 'Services'}. Choose another range`;
    const twin = ofPods.find((each) => cidrsOverlap(tunnelPart(each), tunnelPart(range)));
    if (twin)
      return `${range} must differ from ${twin} after the first 24 bits, or their tunnels get the same addresses. Choose another range`;
    ofPods.push(range);
  }
  return undefined;
}

/** Why the nodes cannot go from one list of added ranges to another; undefined if they can. */
export function rangeChangeProblem(before: string, after: string, nodes: readonly Node[]): string | undefined {
  const added = splitRanges(after).filter((range) => !splitRanges(before).includes(range));
  for (const node of nodes) {
    const { metadata, spec, status } = node;
    for (const block of spec?.podCIDRs ?? []) {
      const [old, next] = [before, after].map((ranges) => splitRanges(ranges).find((range) => covers(range, block)));
      if (old && !next)
        return `the node ${metadata.name} has its pods in ${old}. Keep that range in the list, or remove its nodes first`;
    }
    for (const { address } of status?.addresses ?? []) {
      const ip = parseIp(address);
      const range = ip && added.find((each) => cidrContains(parseCidr(each), ip));
      if (range) return `${range} contains ${address}, an address of the node ${metadata.name}. Choose another range`;
    }
    const version = status?.nodeInfo?.kubeletVersion;
    if (added.length > 0 && version && !isForeignNode(node) && isOlder(versionOfKubelet(version), firstRelease))
      return `the node ${metadata.name} runs a release before ${firstRelease}, which knows only the first range. First run: ./trireme upgrade`;
  }
  return undefined;
}

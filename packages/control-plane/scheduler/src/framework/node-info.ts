import { fullImageName, remember } from '@trireme/base';
import { hostPortKeys } from '@trireme/rules/pods';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import { affinityTermsOf } from './affinity-term.ts';
import { type LabelFilter, labelFilterOf } from './label-filter.ts';
import { type Amounts, addAmounts, amountsOf, noAmounts, requestsOfPod, scoredAmounts } from './resources.ts';

/** A node with its pods and what they use. Immutable: a change gives a new object. */
export interface NodeInfo {
  readonly name: string;
  readonly node: Node;
  readonly pods: readonly Pod[];
  /** Pods with an affinity or anti-affinity to other pods. */
  readonly podsWithAffinity: readonly Pod[];
  /** Has the labels of all its pods. */
  readonly podLabels?: LabelFilter | undefined;
  readonly allocatable: Amounts;
  readonly requested: Amounts;
  /** As `requested`, with an assumed amount for each pod that requests no CPU or no memory. */
  readonly scored: Amounts;
  /** 'TCP/0.0.0.0/8080' for each host port in use. */
  readonly usedPorts: ReadonlySet<string>;
  /** By the images' full names. */
  readonly imageBytes: ReadonlyMap<string, number>;
}

export function nodeInfoOf(node: Node, pods: readonly Pod[]): NodeInfo {
  const empty: NodeInfo = {
    name: node.metadata.name,
    node,
    pods: [],
    podLabels: 0n,
    podsWithAffinity: [],
    allocatable: amountsOf(node.status?.allocatable),
    requested: noAmounts,
    scored: noAmounts,
    usedPorts: new Set(),
    imageBytes: imageBytesOf(node),
  };
  return pods.reduce(addPod, empty);
}

/** With a new state of the node and the same pods. */
export function withState(info: NodeInfo, node: Node): NodeInfo {
  return { ...info, node, allocatable: amountsOf(node.status?.allocatable), imageBytes: imageBytesOf(node) };
}

export function addPod(info: NodeInfo, pod: Pod): NodeInfo {
  return withPods(info, [...info.pods, pod], pod, 1);
}

/** `pod` is the same object that was added. */
export function removePod(info: NodeInfo, pod: Pod): NodeInfo {
  const pods = info.pods.filter((each) => each !== pod);
  return withPods(info, pods, pod, -1);
}

/** Forgets the labels of removed pods. `removePod` keeps them, because a preemption calls it many times. */
export function withPresentLabels(info: NodeInfo): NodeInfo {
  return { ...info, podLabels: info.pods.reduce((bits, pod) => bits | filterOf(pod), 0n) };
}

const ofLabels = remember((labels: Readonly<Record<string, string>>) => ({ filter: labelFilterOf(labels) }));
const filterOf = ({ metadata: { labels } }: Pod): LabelFilter => (labels ? ofLabels(labels).filter : 0n);

function hasAffinity(pod: Pod): boolean {
  return affinityTermsOf(pod).length > 0;
}

interface Usage {
  readonly requests: Amounts;
  readonly scored: Amounts;
  readonly hasPorts: boolean;
}

/** Pods have the same object for their requests only if they have the same containers. */
const usageByRequests = new WeakMap<Amounts, Usage>();

function usageOf(pod: Pod): Usage {
  const requests = requestsOfPod(pod);
  let usage = usageByRequests.get(requests);
  if (!usage) {
    usage = { requests, scored: scoredAmounts(pod, requests), hasPorts: hostPortKeys(pod).length > 0 };
    usageByRequests.set(requests, usage);
  }
  return usage;
}

/** With a later state of one of its pods. Most changes are of the status, and leave all sums as they are. */
export function replacePod(info: NodeInfo, known: Pod, pod: Pod): NodeInfo {
  const isAlike = usageOf(known) === usageOf(pod) && known.metadata.labels === pod.metadata.labels;
  if (!isAlike || hasAffinity(known) || hasAffinity(pod)) return addPod(removePod(info, known), pod);
  return { ...info, pods: info.pods.filter((each) => each !== known).concat(pod) };
}

function withPods(info: NodeInfo, pods: readonly Pod[], changed: Pod, factor: 1 | -1): NodeInfo {
  const { requests, scored, hasPorts } = usageOf(changed);
  const { podLabels } = info;
  return {
    ...info,
    pods,
    podLabels: factor === 1 && podLabels !== undefined ? podLabels | filterOf(changed) : podLabels,
    podsWithAffinity: hasAffinity(changed) ? pods.filter(hasAffinity) : info.podsWithAffinity,
    requested: addAmounts(info.requested, requests, factor),
    scored: addAmounts(info.scored, scored, factor),
    usedPorts: hasPorts ? new Set(pods.flatMap(hostPortKeys)) : info.usedPorts,
  };
}

/** Sizes in bytes by the full names of the images that the node has. */
function imageBytesOf({ status }: Node): ReadonlyMap<string, number> {
  return new Map(
    (status?.images ?? []).flatMap(({ names = [], sizeBytes = 0 }) =>
      names.map((name) => [normalizedImageName(name), Number(sizeBytes)] as const),
    ),
  );
}

/** The full name, by which the images of pods and of nodes are compared. Nodes list a digest without its tag. */
export function normalizedImageName(image: string): string {
  return fullImageName(image).replace(/:[^:/@]*@/, '@');
}

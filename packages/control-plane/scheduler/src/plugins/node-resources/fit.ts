import { deviceclasses } from '@trireme/schema/resources';
import { listOf, record, text } from '@trireme/schema/terms';
import type { Pod } from '@trireme/schema/types/core/v1';
import { objectHint } from '../../framework/cluster-change.ts';
import type { NodeInfo } from '../../framework/node-info.ts';
import { definePlugin } from '../../framework/plugin.ts';
import { definePluginFactory } from '../../framework/plugin-factory.ts';
import { type Amounts, amountsKey, amountsOf, requestsOfPod } from '../../framework/resources.ts';
import { classResourcesOf } from '../dynamic-resources/pod-devices.ts';
import { type ScoringStrategy, scoreBy, strategyErrors, strategySchema } from './scoring-strategy.ts';

interface FitArgs {
  /** Extended resources that do not limit where a pod can run. */
  readonly ignoredResources?: readonly string[];
  /** 'example.com' for all of its extended resources. */
  readonly ignoredResourceGroups?: readonly string[];
  readonly scoringStrategy?: ScoringStrategy;
}

interface State {
  readonly requests: Amounts;
  /** Resources that a device class provides on nodes without a device plugin for them. */
  readonly ofClasses: ReadonlyMap<string, string>;
}

/** Refuses nodes without room for the pod's requests, and prefers nodes with more CPU and memory left. */
export const nodeResourcesFit = definePluginFactory<FitArgs>({
  name: 'NodeResourcesFit',
  argsSchema: record({
    ignoredResources: listOf(text),
    ignoredResourceGroups: listOf({ ...text, pattern: '^[^/]*$' }),
    scoringStrategy: strategySchema,
  }),
  checkArgs: ({ scoringStrategy = {} }, path) => strategyErrors(scoringStrategy, path.child('scoringStrategy')),
  create: ({ ignoredResources = [], ignoredResourceGroups = [], scoringStrategy = {} }) => {
    const ignores = ignoredResources.length + ignoredResourceGroups.length > 0;
    const isIgnored = (name: string): boolean =>
      name.includes('/') &&
      (ignoredResources.includes(name) || ignoredResourceGroups.includes(name.split('/')[0] ?? ''));
    const withoutIgnored = (requests: Amounts): Amounts => new Map([...requests].filter(([name]) => !isIgnored(name)));
    return definePlugin<State>({
      name: 'NodeResourcesFit',
      weight: 1,
      reads: [deviceclasses],
      retryOn: {
        object: objectHint(deviceclasses, (pod) => [...requestsOfPod(pod).keys()].some((name) => name.includes('/'))),
        node: (pod, { node, old }) => {
          const requests = requestsOfPod(pod);
          const [after, before] = [amountsOf(node.status?.allocatable), amountsOf(old?.status?.allocatable)];
          const wanted = [...requests, ['pods', 1] as const].filter(([, amount]) => amount !== 0);
          const isMore = wanted.some(([name]) => (after.get(name) ?? 0) > (before.get(name) ?? 0));
          return (
            isMore && wanted.every(([name, amount]) => amount <= (after.get(name) ?? 0) || mayBeOfClass(name, after))
          );
        },
        'pod-gone': (pod, { node }) => mayFit(pod, node),
        pod: (_, { pod: other, old }) => old !== undefined && asksLess(requestsOfPod(other), requestsOfPod(old)),
        itself: (pod, { old }) => asksLess(requestsOfPod(pod), requestsOfPod(old)),
      },
      preFilter: (pod, { objects }) => ({
        state: { requests: requestsOfPod(pod), ofClasses: classResourcesOf(pod, objects) },
      }),
      filterKey: (_, { requests, ofClasses }) =>
        amountsKey(requests) + (ofClasses.size > 0 ? [...ofClasses.keys()].join() : ''),
      filter: (_, node, { requests: all, ofClasses }) => {
        const counted =
          ofClasses.size > 0
            ? new Map([...all].filter(([name]) => !ofClasses.has(name) || node.allocatable.get(name)))
            : all;
        const requests = ignores ? withoutIgnored(counted) : counted;
        const reasons = insufficient(requests, node);
        if (reasons.length === 0) return undefined;
        const never = [...requests].some(([name, amount]) => amount > (node.allocatable.get(name) ?? 0));
        return { reasons, unresolvable: never };
      },
      scoreKey: (_, { requests }) => amountsKey(requests),
      score: (_, node, { requests }) => scoreBy(scoringStrategy, requests, node),
    });
  },
});

/** True if the pod fits on the node now, or may evict pods there. */
function mayFit(pod: Pod, node: NodeInfo | undefined): boolean {
  if (!node) return false;
  const { priority = 0 } = pod.spec;
  const canEvict = node.pods.some((other) => (other.spec.priority ?? 0) < priority);
  const counted = new Map([...requestsOfPod(pod)].filter(([name]) => !mayBeOfClass(name, node.allocatable)));
  return canEvict || insufficient(counted, node).length === 0;
}

/** Queueing hints cannot read DeviceClasses. They assume that a class may provide any extended resource that the node lacks. */
function mayBeOfClass(name: string, allocatable: Amounts): boolean {
  return name.includes('/') && !allocatable.get(name);
}

function asksLess(requests: Amounts, before: Amounts): boolean {
  return [...before].some(([name, amount]) => (requests.get(name) ?? 0) < amount);
}

function insufficient(requests: Amounts, node: NodeInfo): readonly string[] {
  const reasons: string[] = [];
  if (node.pods.length + 1 > (node.allocatable.get('pods') ?? 0)) reasons.push('Too many pods');
  for (const [name, amount] of requests) {
    const free = (node.allocatable.get(name) ?? 0) - (node.requested.get(name) ?? 0);
    if (amount !== 0 && amount > free) reasons.push(`Insufficient ${name}`);
  }
  return reasons;
}

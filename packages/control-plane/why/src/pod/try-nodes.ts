import { joinObjectKey, objectKey } from '@trireme/api-machinery';
import { hasCode, invariant } from '@trireme/base';
import { claimNamesOf, hostPortsOf, podRequests } from '@trireme/rules/pods';
import {
  createSnapshot,
  decide,
  defaultPlugins,
  defaultSchedulerName,
  type ObjectReader,
  type Snapshot,
  withNode,
  withNomination,
  withPod,
} from '@trireme/scheduler';
import { type ApiObject, formatJson, type ResourceRef } from '@trireme/schema';
import { csistoragecapacities, nodes, persistentvolumeclaims, pods, resourceclaims } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { NodeVerdict } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { list, pause, type Reading } from '../reads.ts';
import { refusalText } from './refusals.ts';

/**
 * Preemption changes no verdict and costs much. NodeAffinity goes first, since a taint is no cause on a node that the pod does
 * not select.
 */
const plugins = defaultPlugins
  .filter(({ postFilter, filter }) => filter || !postFilter)
  .sort((a, b) => Number(b.name === 'NodeAffinity') - Number(a.name === 'NodeAffinity'));

/**
 * Runs the scheduler's default plugins as if the pod were new. Undefined if it has another scheduler, if the work is above the
 * limit, or if an input cannot be read: verdicts from a part of the cluster would be wrong. The trial leaves out the pods
 * in `without`.
 */
export function* tryNodes(
  pod: Pod,
  { maxSchedulingCost = Number.POSITIVE_INFINITY }: Inquiry,
  without: readonly Pod[] = [],
): Reading<readonly NodeVerdict[] | undefined> {
  const { nodeName: _, ...spec } = pod.spec;
  if ((spec.schedulerName ?? defaultSchedulerName) !== defaultSchedulerName) return undefined;
  const allNodes = yield* list(nodes);
  const allPods = allNodes && (yield* list(pods, { fieldSelector: 'status.phase!=Succeeded,status.phase!=Failed' }));
  if (!allNodes || !allPods || costOf(pod, allNodes.length, allPods.length) > maxSchedulingCost) return undefined;
  const objects = yield* pluginInputs(pod);
  if (!objects) return undefined;

  const absent = new Set([pod, ...without].map(({ metadata }) => metadata.uid));
  const others = allPods.filter(({ metadata }) => !absent.has(metadata.uid));
  let snapshot = createSnapshot(objects);
  for (const node of allNodes) {
    snapshot = withNode(snapshot, node);
    yield* pause();
  }
  for (const other of others) {
    snapshot = other.spec.nodeName
      ? withPod(snapshot, other)
      : withNomination(snapshot, other, other.status?.nominatedNodeName);
    yield* pause();
  }
  const decision = decisionFor(
    { ...pod, spec, status: { resourceClaimStatuses: pod.status?.resourceClaimStatuses } },
    snapshot,
  );
  if (!decision) return undefined;

  const scored = decision.type === 'placed' ? decision.scores : [];
  const verdicts: NodeVerdict[] = scored.map(({ node, total, byPlugin }) => ({ node, total, scores: byPlugin }));
  const refusals = new Map(decision.refusals.map((refusal) => [refusal.node, refusal]));
  const podsByNode = Map.groupBy(others, (other) => other.spec.nodeName);
  for (const node of allNodes) {
    const refusal = refusals.get(node.metadata.name);
    if (!refusal) continue;
    yield* pause();
    const message = refusalText(refusal, pod, node, podsByNode.get(refusal.node) ?? []);
    verdicts.push({ node: refusal.node, filter: refusal.plugin, message });
  }
  return verdicts;
}

/** Undefined if a plugin fails, as for a selector of devices. The scheduler has then written the error into the pod. */
function decisionFor(pod: Pod, snapshot: Snapshot) {
  try {
    const step = decide(pod, snapshot, { plugins, percentageOfNodesToScore: 100, mayPreempt: false }, 0).next();
    invariant(step.done === true, 'only extenders are asked');
    return step.value;
  } catch (error) {
    if (hasCode(error, 'selector-failed')) return undefined;
    throw error;
  }
}

/** A rough number of microseconds. Each rule of the pod, of some 200 characters, is compared with each node and each pod. */
function costOf(pod: Pod, nodeCount: number, podCount: number): number {
  const { affinity, topologySpreadConstraints, tolerations, nodeSelector } = pod.spec;
  const needs = [hostPortsOf(pod), [...podRequests(pod).keys()]];
  const rules =
    formatJson([affinity, topologySpreadConstraints, tolerations, nodeSelector, needs]).length / 200 +
    claimNamesOf(pod).length;
  return (1 + rules) * (10 * nodeCount + podCount);
}

/** All claims count against a node's limit of volumes, a driver reports capacities in its own namespace, and any claim can have a device. */
const ofAllNamespaces = new Set<ResourceRef<ApiObject>>([persistentvolumeclaims, csistoragecapacities, resourceclaims]);

function* pluginInputs(pod: Pod): Reading<ObjectReader | undefined> {
  const stored = new Map<string, ReadonlyMap<string, ApiObject>>();
  const mayUseDevices =
    pod.spec.resourceClaims?.length || [...podRequests(pod).keys()].some((name) => name.includes('/'));
  for (const ref of new Set(plugins.flatMap(({ reads = [] }) => reads))) {
    if (ref.group === resourceclaims.group && !mayUseDevices) continue;
    const namespace = ref.namespaced && !ofAllNamespaces.has(ref) ? pod.metadata.namespace : undefined;
    const found = yield* list(ref, { namespace });
    if (!found) return undefined;
    stored.set(ref.resource, new Map(found.map((object) => [objectKey(object), object])));
  }
  const of = <T>(ref: ResourceRef<T>) => stored.get(ref.resource) as ReadonlyMap<string, T> | undefined;
  return {
    get: (ref, name, namespace) => of(ref)?.get(joinObjectKey(namespace, name)),
    list: (ref, namespace) =>
      [...(of(ref)?.values() ?? [])].filter(({ metadata }) => !namespace || metadata.namespace === namespace),
  };
}

import { getCondition, parseTime, resourceCount } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import { deviceClaimsOf, extendedClaimOf, resourcesOfClasses } from '@trireme/rules/devices';
import { claimNamesOf, isPodTerminal, podRequests } from '@trireme/rules/pods';
import { defaultSchedulerName } from '@trireme/scheduler';
import {
  deviceclasses,
  nodes,
  persistentvolumeclaims,
  persistentvolumes,
  pods,
  resourceclaims,
  resourceclaimtemplates,
} from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { followDeleted } from '../deletion.ts';
import { lastWarning } from '../events.ts';
import { type Finding, failing, type RefusedNode, waiting } from '../finding.ts';
import { followName, type Inquiry } from '../inquiry.ts';
import { deviceShortage } from '../kinds/device-claim.ts';
import { dataOnCordoned } from '../kinds/volume.ts';
import { collect, get, list, type Reading } from '../reads.ts';
import { listed, present } from '../wording.ts';
import { adviceFor } from './refusals.ts';
import { tryNodes } from './try-nodes.ts';

/** Explains a pod that has no node. */
export function* explainUnscheduled(pod: Pod, inquiry: Inquiry): Reading<Finding> {
  const gates = (pod.spec.schedulingGates ?? []).map(({ name }) => name);
  if (gates.length > 0) {
    return waiting(pod, 'SchedulingGated', `waits for its scheduling gates: ${listed(gates)}`, {
      next: 'Check the controller that removes these gates, or remove them from spec.schedulingGates.',
    });
  }
  const devices = yield* awaitedDevices(pod, inquiry);
  if (devices) return devices;
  const claims = yield* collect(new Set(claimNamesOf(pod)), (name) =>
    followName(inquiry, persistentvolumeclaims, name, pod.metadata.namespace),
  );
  // Such a claim waits for the pod, not the pod for the claim.
  const causes = claims.filter(({ reason }) => reason !== 'WaitForFirstConsumer');
  if (causes.length > 0) return waiting(pod, 'VolumesPending', 'gets no node without its volumes', { causes });
  const nominated = pod.status?.nominatedNodeName;
  return nominated ? yield* awaitedRoom(pod, nominated, inquiry) : yield* refusedOrUnseen(pod, inquiry);
}

function* awaitedRoom(pod: Pod, nodeName: string, inquiry: Inquiry): Reading<Finding> {
  const onNode = (yield* list(pods, { fieldSelector: `spec.nodeName=${nodeName}` })) ?? [];
  return waiting(pod, 'Nominated', `waits until ${nodeName} has room for it`, {
    causes: yield* followDeleted(
      onNode.filter((other) => !isPodTerminal(other)),
      inquiry,
    ),
    next: `Wait until the preempted pods have left ${nodeName}, or make room on another node.`,
  });
}

/** A running scheduler tries a new pod within this time. */
const patienceMs = 30_000;

function* refusedOrUnseen(pod: Pod, inquiry: Inquiry): Reading<Finding> {
  const verdicts = yield* tryNodes(pod, inquiry);
  if (verdicts?.length === 0)
    return failing(pod, 'NoNodes', 'cannot run: the cluster has no nodes', { next: 'Add a node.' });
  if (verdicts?.every((verdict) => 'filter' in verdict)) {
    const causes = [
      ...(yield* unusableNodes(verdicts, inquiry)),
      ...(yield* closedDomains(pod, verdicts)),
      ...(yield* strandedVolumes(pod, verdicts, inquiry)),
      ...(verdicts.some(({ filter }) => filter === 'DynamicResources') ? yield* missingClassDevices(pod) : []),
    ];
    return failing(pod, 'Unschedulable', 'fits on no node', { nodes: verdicts, causes, next: adviceFor(verdicts) });
  }
  const { schedulerName = defaultSchedulerName } = pod.spec;
  const recorded = getCondition(pod.status?.conditions, 'PodScheduled')?.message;
  if (recorded) {
    return failing(pod, 'Unschedulable', `was refused by the scheduler "${schedulerName}"`, {
      details: present(recorded),
      nodes: verdicts,
      next: verdicts
        ? 'The default plugins accept the pod now. If it stays without a node, check the configuration of the scheduler.'
        : 'Change the pod or the nodes so that one node has none of these objections.',
    });
  }
  if (inquiry.nowMs - (parseTime(pod.metadata.creationTimestamp) ?? 0) < patienceMs) {
    return waiting(pod, 'Scheduling', `waits for the scheduler "${schedulerName}"`, { nodes: verdicts });
  }
  return failing(pod, 'NoScheduler', `has no answer from the scheduler "${schedulerName}"`, {
    next: 'Check that this scheduler runs, or correct spec.schedulerName.',
  });
}

/** The state of a node is the cause if no node was refused for another reason. Nodes that the pod does not select do not count. */
function* unusableNodes(refusals: readonly RefusedNode[], inquiry: Inquiry): Reading<readonly Finding[]> {
  const selected = refusals.filter(({ filter }) => filter !== 'NodeAffinity');
  const isByState = ({ filter, message }: RefusedNode): boolean =>
    filter === 'NodeUnschedulable' || (filter === 'TaintToleration' && message.includes(' node.kubernetes.io/'));
  const [first] = selected;
  return first && selected.every(isByState) ? yield* followName(inquiry, nodes, first.node) : [];
}

/** Spread constraints also count the domains that the pod may not enter, and these stay empty. */
function* closedDomains(pod: Pod, refusals: readonly RefusedNode[]): Reading<readonly Finding[]> {
  if (!refusals.some(({ filter }) => filter === 'PodTopologySpread')) return [];
  const filters = new Map(refusals.map(({ node, filter }) => [node, filter]));
  const all = (yield* list(nodes)) ?? [];
  const isClosed = (name: string): boolean =>
    ['TaintToleration', 'NodeUnschedulable'].includes(filters.get(name) ?? '');
  return (pod.spec.topologySpreadConstraints ?? []).flatMap(({ topologyKey, whenUnsatisfiable, nodeTaintsPolicy }) => {
    if (whenUnsatisfiable !== 'DoNotSchedule' || nodeTaintsPolicy === 'Honor') return [];
    const domains = Map.groupBy(all, ({ metadata }) => getOwn(metadata.labels, topologyKey));
    const closed = [...domains].flatMap(([name, members]) =>
      name && members.every(({ metadata }) => isClosed(metadata.name)) ? name : [],
    );
    if (closed.length === 0) return [];
    return failing(
      pod,
      'SpreadOverTaints',
      `must spread over ${topologyKey}, but tolerates no node in ${listed(closed)}`,
      {
        next: 'Set nodeTaintsPolicy: Honor in the constraint, so that tainted nodes do not count, or tolerate the taint.',
      },
    );
  });
}

/** The bound volumes of the pod that keep it from the other nodes. */
function strandedVolumes(pod: Pod, refusals: readonly RefusedNode[], inquiry: Inquiry): Reading<readonly Finding[]> {
  const names = refusals.some(({ filter }) => filter === 'VolumeBinding') ? claimNamesOf(pod) : [];
  const cordoned = refusals.flatMap(({ node, filter }) => (filter === 'NodeUnschedulable' ? node : []));
  return collect(names, function* (name) {
    const claim = yield* get(persistentvolumeclaims, name, pod.metadata.namespace);
    const volumeName = typeof claim === 'object' && claim.spec.volumeName;
    if (!volumeName) return [];
    const own = yield* followName(inquiry, persistentvolumes, volumeName);
    const volume = yield* get(persistentvolumes, volumeName);
    return own.length > 0 || typeof volume !== 'object' ? own : dataOnCordoned(volume, cordoned);
  });
}

/** A finding if one of its ResourceClaims keeps a pod from a node. */
function* awaitedDevices(pod: Pod, inquiry: Inquiry): Reading<Finding | undefined> {
  const { namespace } = pod.metadata;
  const claims = deviceClaimsOf(pod).filter(({ entry }) => entry);
  const causes = yield* collect(claims, ({ entry, name }) => {
    if (name) return followName(inquiry, resourceclaims, name, namespace);
    const template = pod.spec.resourceClaims?.find((each) => each.name === entry)?.resourceClaimTemplateName;
    return followName(inquiry, resourceclaimtemplates, template ?? '', namespace);
  });
  const message = 'gets no node without its devices';
  if (causes.length > 0) return waiting(pod, 'DevicesPending', message, { causes });
  if (claims.every(({ name }) => name)) return undefined;
  const refusal = yield* lastWarning(pod, 'FailedResourceClaimCreation');
  if (!refusal) return waiting(pod, 'DevicesPending', 'waits for its ResourceClaims to be created');
  return failing(pod, 'ClaimNotCreated', 'gets no ResourceClaim from its template', {
    details: present(refusal.message),
    next: 'Remove the cause of this refusal, such as a full ResourceQuota. The controller keeps trying.',
  });
}

/** Why device classes have no devices for the extended resources of a pod. */
function* missingClassDevices(pod: Pod): Reading<readonly Finding[]> {
  const requests = podRequests(pod);
  const names = [...requests.keys()].filter((name) => name.includes('/'));
  const classes = names.length > 0 ? ((yield* list(deviceclasses)) ?? []) : [];
  const wanted = resourcesOfClasses(new Map(names.map((name) => [name, resourceCount(requests, name)])), () => classes);
  const shortage = wanted.size > 0 && (yield* deviceShortage(extendedClaimOf(pod, wanted).claim));
  return shortage ? [shortage] : [];
}

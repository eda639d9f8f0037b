import { semanticEqual } from '@trireme/api-machinery';
import { isNodeReady, providedNodeIpAnnotation, uninitializedTaint } from '@trireme/rules/nodes';
import { nodes } from '@trireme/schema/resources';
import type { Node, NodeAddress, Taint } from '@trireme/schema/types/core/v1';
import { eventAction, unchangedTargetOf, updateAction, updateStatusAction } from '../actions.ts';
import { type Action, type Controller, nothing, type Plan, type View, watchFacts } from '../controller.ts';
import { callCloud, cloudBackoff } from './call-cloud.ts';
import type { CloudMachine, ExistingMachine } from './cloud.ts';

const shutdownTaint = 'node.cloudprovider.kubernetes.io/shutdown';

/** Upstream's periods: for the addresses of a node, and for the machine of a node that is not ready. */
const refreshMs = 300_000;
const monitorMs = 5000;

/** Gives nodes the identity, labels and addresses of their machines, and deletes those whose machine is gone. */
export function createCloudNodeController(): Controller {
  const factsOf = (node: Node) => [
    isNodeReady(node),
    hasTaint(node, uninitializedTaint),
    node.spec?.providerID,
    providedIps(node),
  ];
  return {
    name: 'cloud-node',
    reads: [nodes],
    watches: [watchFacts(nodes, factsOf, ({ metadata }) => [metadata.name])],
    backoff: cloudBackoff,
    reconcile: reconcileNode,
  };
}

function reconcileNode(name: string, view: View): Plan {
  const node = view.get(nodes, name);
  if (!node) return nothing;
  const isNew = hasTaint(node, uninitializedTaint);
  // A cluster may have machines outside its cloud.
  if (!isNew && !node.spec?.providerID) return nothing;
  const describe = callCloud(
    'describeMachine',
    { node },
    {
      onDone: (machine) => (isNew ? initialize(node, machine) : follow(node, machine)),
      onError: (message) => [failure(node, message)],
    },
  );
  return { actions: [describe], requeueAfterMs: isNodeReady(node) && !isNew ? refreshMs : monitorMs };
}

function initialize(node: Node, machine: CloudMachine): readonly Action[] {
  if (machine.state === 'gone')
    return [failure(node, 'there is no such machine. Check --node-name and --provider-id of its agent')];
  const providerID = node.spec?.providerID || machine.providerId;
  if (!providerID) return [failure(node, 'its description has no providerId')];
  const labels = { ...machine.labels, ...node.metadata.labels, ...wellKnownLabels(machine) };
  const spec = { ...node.spec, providerID, taints: taintsWithout(node, uninitializedTaint) };
  return [
    // Remove the taint last, so that an interrupted plan is repeated.
    ...updateAddresses(node, machine),
    updateAction(nodes, { ...node, metadata: { ...node.metadata, labels }, spec }),
    eventAction(node, 'Normal', 'Synced', 'Node synced successfully'),
  ];
}

function follow(node: Node, machine: CloudMachine): readonly Action[] {
  if (machine.state === 'gone') {
    // A ready kubelet proves that the machine exists, whatever the cloud says.
    if (isNodeReady(node)) return [];
    const message = `Deleting node ${node.metadata.name} because it does not exist in the cloud provider`;
    return [
      eventAction(node, 'Normal', 'DeletingNode', message),
      { type: 'delete', ref: nodes, target: unchangedTargetOf(node) },
    ];
  }
  const wasShutDown = hasTaint(node, shutdownTaint);
  const isShutDown = !isNodeReady(node) && (wasShutDown || machine.state === 'stopped');
  const added: readonly Taint[] = isShutDown ? [{ key: shutdownTaint, effect: 'NoSchedule' }] : [];
  const spec = { ...node.spec, taints: [...taintsWithout(node, shutdownTaint), ...added] };
  return [
    ...updateAddresses(node, machine),
    ...(isShutDown === wasShutDown ? [] : [updateAction(nodes, { ...node, spec })]),
  ];
}

/** The addresses of the kubelet come first, since the API server and other nodes use the first internal one. */
function updateAddresses(node: Node, { addresses: ofCloud = [] }: ExistingMachine): readonly Action[] {
  if (ofCloud.length === 0) return [];
  const provided = providedIps(node);
  const addresses: readonly NodeAddress[] = [
    ...provided.map((address) => ({ type: 'InternalIP', address })),
    ...ofCloud.filter(({ type, address }) => type !== 'InternalIP' || !provided.includes(address)),
    ...(ofCloud.some(({ type }) => type === 'Hostname') ? [] : [{ type: 'Hostname', address: node.metadata.name }]),
  ];
  if (semanticEqual(addresses, node.status?.addresses)) return [];
  return [updateStatusAction(nodes, { ...node, status: { ...node.status, addresses } })];
}

function wellKnownLabels({ instanceType, zone, region }: ExistingMachine): Readonly<Record<string, string>> {
  return {
    ...(instanceType && {
      'node.kubernetes.io/instance-type': instanceType,
      'beta.kubernetes.io/instance-type': instanceType,
    }),
    ...(zone && { 'topology.kubernetes.io/zone': zone, 'failure-domain.beta.kubernetes.io/zone': zone }),
    ...(region && { 'topology.kubernetes.io/region': region, 'failure-domain.beta.kubernetes.io/region': region }),
  };
}

function failure(node: Node, why: string): Action {
  return eventAction(
    node,
    'Warning',
    'FailedToDescribeMachine',
    `Could not read the node's machine from the cloud: ${why}`,
  );
}

function providedIps({ metadata }: Node): readonly string[] {
  return metadata.annotations?.[providedNodeIpAnnotation]?.split(',') ?? [];
}

function hasTaint({ spec }: Node, key: string): boolean {
  return spec?.taints?.some((taint) => taint.key === key) ?? false;
}

function taintsWithout({ spec }: Node, key: string): readonly Taint[] {
  return spec?.taints?.filter((taint) => taint.key !== key) ?? [];
}

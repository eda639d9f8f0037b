import { isPodTerminal } from '@trireme/rules/pods';
import { podgroups, pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { objectHint } from '../../framework/cluster-change.ts';
import { definePlugin } from '../../framework/plugin.ts';
import type { Snapshot } from '../../framework/snapshot.ts';

const permitTimeoutMs = 300_000;

/**
 * Places the pods of a PodGroup with the policy `gang` only if as many as the group needs find a node. Not a default plugin: it
 * needs the API version scheduling.k8s.io/v1alpha2.
 */
export const gangScheduling = definePlugin({
  name: 'GangScheduling',
  reads: [podgroups],
  retryOn: {
    'new-pod': (pod, { pod: added }) => isSameGroup(pod, added),
    object: objectHint(podgroups, ({ metadata, spec }, group) => {
      const isOwn = metadata.namespace === group.metadata.namespace;
      return isOwn && spec.schedulingGroup?.podGroupName === group.metadata.name;
    }),
  },
  preEnqueue(pod, { objects }) {
    const name = pod.spec.schedulingGroup?.podGroupName;
    if (!name) return undefined;
    const group = objects.get(podgroups, name, pod.metadata.namespace);
    if (!group) return `waiting for pods's pod group "${name}" to appear in scheduling queue`;
    const { gang } = group.spec.schedulingPolicy;
    if (!gang) return undefined;
    const members = objects.list(pods, pod.metadata.namespace).filter((other) => isMember(pod, other));
    return members.length < gang.minCount
      ? 'waiting for minCount pods from a gang to appear in scheduling queue'
      : undefined;
  },
  gang(pod, snapshot) {
    const missing = missingMembers(pod, snapshot);
    return missing > 0 ? { missing, includes: (other) => isMember(pod, other) } : undefined;
  },
  // Waits for long only if a member has left between the decision and the bindings.
  permit: (pod, _, snapshot) =>
    missingMembers(pod, snapshot) > 0 ? { type: 'wait', timeoutMs: permitTimeoutMs } : { type: 'allow' },
});

function missingMembers(pod: Pod, snapshot: Snapshot): number {
  const name = pod.spec.schedulingGroup?.podGroupName;
  const gang = name && snapshot.objects.get(podgroups, name, pod.metadata.namespace)?.spec.schedulingPolicy.gang;
  return gang ? gang.minCount - placedMembers(pod, snapshot) : 0;
}

function placedMembers(pod: Pod, { nodes }: Snapshot): number {
  return nodes.reduce((sum, node) => sum + node.pods.filter((other) => isMember(pod, other)).length, 0);
}

function isMember(pod: Pod, other: Pod): boolean {
  return isSameGroup(pod, other) && !isPodTerminal(other);
}

function isSameGroup(pod: Pod, other: Pod): boolean {
  const name = pod.spec.schedulingGroup?.podGroupName;
  const isOwn = pod.metadata.namespace === other.metadata.namespace;
  return name !== undefined && isOwn && other.spec.schedulingGroup?.podGroupName === name;
}

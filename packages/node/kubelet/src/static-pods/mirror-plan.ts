import { mirrorPodAnnotation } from '@trireme/rules/pods';
import type { Node, Pod } from '@trireme/schema/types/core/v1';

/** A write that keeps the API's copies of static pods current. Mirror pods only show static pods: no kubelet runs them. */
export type MirrorWrite =
  | { readonly type: 'create'; readonly pod: Pod }
  | { readonly type: 'delete'; readonly pod: Pod };

export interface MirrorInput {
  readonly staticPods: readonly Pod[];
  /** The pods that the API binds to this node. */
  readonly apiPods: readonly Pod[];
  readonly node: Node;
  /** Whether a static pod with this uid still has containers. */
  isRunning(uid: string): boolean;
}

const sameName = (a: Pod) => (b: Pod) =>
  a.metadata.name === b.metadata.name && a.metadata.namespace === b.metadata.namespace;

/** A deleted mirror pod comes back, and a mirror pod shows the end of its static pod before it is deleted. */
export function mirrorPlan({ staticPods, apiPods, node, isRunning }: MirrorInput): readonly MirrorWrite[] {
  const stale = apiPods.filter((pod) => {
    const hash = pod.metadata.annotations?.[mirrorPodAnnotation];
    if (hash === undefined) return false;
    if (pod.metadata.deletionTimestamp) return true;
    return !staticPods.some(({ metadata }) => metadata.uid === hash) && !isRunning(hash);
  });
  const missing = staticPods.filter((pod) => !apiPods.some(sameName(pod)));
  return [
    ...stale.map((pod): MirrorWrite => ({ type: 'delete', pod })),
    ...missing.map((pod): MirrorWrite => ({ type: 'create', pod: mirrorOf(pod, node) })),
  ];
}

function mirrorOf({ metadata, ...pod }: Pod, { metadata: { name, uid } }: Node): Pod {
  const { uid: _own, ...rest } = metadata;
  const owner = { apiVersion: 'v1', kind: 'Node', name, uid: uid ?? '', controller: true };
  return { ...pod, metadata: { ...rest, ownerReferences: [owner] } };
}

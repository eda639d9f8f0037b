import { getCondition, semanticEqual, setCondition, timeText } from '@trireme/api-machinery';
import type { JsonObject } from '@trireme/base';
import { isNodeReady, nodeLeaseNamespace } from '@trireme/rules/nodes';
import { isPodReady } from '@trireme/rules/pods';
import { leases, nodes, pods } from '@trireme/schema/resources';
import type { Lease } from '@trireme/schema/types/coordination/v1';
import type { Node, NodeCondition, Pod } from '@trireme/schema/types/core/v1';
import { eventAction, unchangedTargetOf, updateStatusAction } from '../actions.ts';
import { type Action, type Controller, nothing, type Plan, type View, watchOf, watchSelf } from '../controller.ts';
import { podsOnNode } from '../lookups.ts';
import { taintsFor } from './taints.ts';

/**
 * Remembers when each node last sent a heartbeat, by this process's own clock, because the node's clock may be wrong. A new
 * leader starts without this memory, which gives every node the full grace period again.
 */
interface Heartbeats {
  /** When the node's latest heartbeat was first seen. */
  observe(node: Node, lease: Lease | undefined, nowMs: number): number;
  forget(nodeName: string): void;
}

function createHeartbeats(): Heartbeats {
  const seen = new Map<string, { readonly sign: string; readonly atMs: number }>();
  return {
    observe(node, lease, nowMs) {
      const { name, uid } = node.metadata;
      const reported = getCondition(node.status?.conditions, 'Ready')?.lastHeartbeatTime;
      const sign = [uid, lease?.spec.renewTime, reported].join('|');
      const known = seen.get(name);
      if (known?.sign === sign) return known.atMs;
      seen.set(name, { sign, atMs: nowMs });
      return nowMs;
    },
    forget: (nodeName) => void seen.delete(nodeName),
  };
}

/** A node without a heartbeat for this long counts as lost. */
const nodeMonitorGracePeriodMs = 40_000;
/** The same for a node that has never sent one. */
const nodeStartupGracePeriodMs = 60_000;

const watchedConditions = ['Ready', 'MemoryPressure', 'DiskPressure', 'PIDPressure'] as const;

/** Detects nodes without heartbeats, and updates their conditions, their taints and the readiness of their pods. */
export function createNodeLifecycleController(): Controller {
  const heartbeats = createHeartbeats();
  return {
    name: 'node-lifecycle',
    reads: [nodes, leases, pods],
    watches: [
      watchSelf(nodes),
      watchOf(leases, ({ metadata }) => (metadata.namespace === nodeLeaseNamespace ? [metadata.name] : [])),
      // A pod can appear on a node that is already lost. It must be marked too.
      watchOf(pods, ({ spec: { nodeName } }, view, old) => {
        const node = nodeName && nodeName !== old?.spec.nodeName && view.get(nodes, nodeName);
        return node && !isNodeReady(node) ? [nodeName] : [];
      }),
    ],
    reconcile(name, view, nowMs) {
      const node = view.get(nodes, name);
      if (!node) {
        heartbeats.forget(name);
        return nothing;
      }
      return reconcileNode(node, view, nowMs, silence(node, view, heartbeats, nowMs));
    },
  };

  function silence(node: Node, view: View, seen: Heartbeats, nowMs: number): Silence {
    const { name } = node.metadata;
    const lastMs = seen.observe(node, view.get(leases, name, nodeLeaseNamespace), nowMs);
    const reported = getCondition(node.status?.conditions, 'Ready') !== undefined;
    return { sinceMs: lastMs, graceMs: reported ? nodeMonitorGracePeriodMs : nodeStartupGracePeriodMs };
  }
}

interface Silence {
  readonly sinceMs: number;
  readonly graceMs: number;
}

function reconcileNode(node: Node, view: View, nowMs: number, { sinceMs, graceMs }: Silence): Plan {
  const lost = nowMs - sinceMs >= graceMs;
  const conditions = lost ? lostConditions(node, nowMs) : (node.status?.conditions ?? []);
  const judged: Node = { ...node, status: { ...node.status, conditions } };
  const actions = [
    ...(semanticEqual(conditions, node.status?.conditions) ? [] : [updateStatusAction(nodes, judged)]),
    ...taintActions(node, judged, view, nowMs),
    ...readinessActions(node, judged, view, nowMs),
  ];
  return { actions, requeueAfterMs: lost ? undefined : sinceMs + graceMs - nowMs };
}

/** The conditions of a node without heartbeats become Unknown. */
function lostConditions(node: Node, nowMs: number): readonly NodeCondition[] {
  const now = timeText(nowMs);
  return watchedConditions.reduce<readonly NodeCondition[]>((all, type) => {
    const known = getCondition(all, type);
    if (known?.status === 'Unknown') return all;
    if (!known) return setCondition(all, neverReported(node, type, now), now);
    const reason = 'NodeStatusUnknown';
    const message = 'Kubelet stopped posting node status.';
    const next = { ...known, status: 'Unknown', reason, message, lastTransitionTime: now };
    return setCondition(all, next, now);
  }, node.status?.conditions ?? []);
}

function neverReported(node: Node, type: string, now: string): NodeCondition {
  return {
    type,
    status: 'Unknown',
    reason: 'NodeStatusNeverUpdated',
    message: 'Kubelet never posted node status.',
    lastHeartbeatTime: node.metadata.creationTimestamp,
    lastTransitionTime: now,
  };
}

function taintActions(node: Node, judged: Node, view: View, nowMs: number): readonly Action[] {
  const taints = taintsFor(judged, someNodeIsReady(view, judged), timeText(nowMs));
  if (semanticEqual(taints, node.spec?.taints)) return [];
  const patch: JsonObject = {
    spec: { taints: taints.length > 0 ? (taints as unknown as readonly JsonObject[]) : null },
  };
  return [{ type: 'patch', ref: nodes, target: unchangedTargetOf(node), patch }];
}

/** If no node has heartbeats, the control plane is probably cut off, and there is no node to move pods to. */
function someNodeIsReady(view: View, judged: Node): boolean {
  return (
    isNodeReady(judged) ||
    view.list(nodes).some((node) => node.metadata.uid !== judged.metadata.uid && isNodeReady(node))
  );
}

/** Marks the pods of a lost node as not ready. */
function readinessActions(node: Node, judged: Node, view: View, nowMs: number): readonly Action[] {
  const ready = getCondition(judged.status?.conditions, 'Ready');
  if (!ready || ready.status === 'True') return [];
  const { name } = node.metadata;
  const turned = isNodeReady(node);
  const text = `Node ${name} status is now: NodeNotReady`;
  const events = turned ? [eventAction(node, 'Normal', 'NodeNotReady', text)] : [];
  const affected = podsOnNode(view, name).filter(isPodReady);
  // A node that reports itself as not ready still reports the true state of its pods.
  const marked = ready.status === 'Unknown' ? affected.flatMap((pod) => markNotReady(pod, nowMs)) : [];
  return [...events, ...marked];
}

function markNotReady(pod: Pod, nowMs: number): readonly Action[] {
  const lastTransitionTime = timeText(nowMs);
  const conditions = (pod.status?.conditions ?? []).map((condition) =>
    condition.type === 'Ready' ? { ...condition, status: 'False', lastTransitionTime } : condition,
  );
  const patch = { status: { conditions: conditions as unknown as readonly JsonObject[] } };
  return [
    { type: 'patch', ref: pods, target: unchangedTargetOf(pod), patch, subresource: 'status' },
    eventAction(pod, 'Warning', 'NodeNotReady', 'Node is not ready'),
  ];
}

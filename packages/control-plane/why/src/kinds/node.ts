import { getCondition, isConditionTrue, selectorOf } from '@trireme/api-machinery';
import { counted } from '@trireme/base';
import { fullPodRangesRemedy, isNodeReady, podRangeProblem } from '@trireme/rules/nodes';
import { isPodActive } from '@trireme/rules/pods';
import { isReplicated, onlyCopyOn } from '@trireme/rules/volumes';
import { nodes, persistentvolumes, poddisruptionbudgets, pods } from '@trireme/schema/resources';
import type { Node, PodTemplateSpec } from '@trireme/schema/types/core/v1';
import { type Finding, failing, ok, waiting } from '../finding.ts';
import { statusSigns } from '../general/status-signs.ts';
import type { Inquiry } from '../inquiry.ts';
import { missingObject } from '../missing.ts';
import { collect, get, list, pause, type Reading } from '../reads.ts';
import { kubectlOn, listed, listedNames, present } from '../wording.ts';

const troubles = [
  ['DiskPressure', 'has too little disk space', 'Free disk space on the machine: images, logs, files of pods.'],
  ['MemoryPressure', 'has too little memory', 'Move pods away, and give memory limits to those that use the most.'],
  ['PIDPressure', 'has too many processes', 'Find and stop the pod that starts them.'],
  ['NetworkUnavailable', 'has no pod network', 'Check the network plugin on this node.'],
] as const;

export function* explainNode(node: Node, { isSubject }: Inquiry): Reading<Finding> {
  const conditions = node.status?.conditions;
  if (!isNodeReady(node)) return notReady(node);
  for (const [type, message, next] of troubles) {
    if (isConditionTrue(conditions, type)) return failing(node, type, message, { next });
  }
  const other = statusSigns(node).find(({ state }) => state === 'failing');
  if (other)
    return failing(node, 'ConditionUnmet', other.text, { details: [other.evidence], next: 'Check the machine.' });
  const taints = (node.spec?.taints ?? []).map(
    ({ key, value, effect }) => `${key}${value ? `=${value}` : ''}:${effect}`,
  );
  if (!node.spec?.unschedulable)
    return ok(node, 'Ready', 'is ready', { details: present(taints.length > 0 && `its taints: ${listed(taints)}`) });
  const causes = isSubject ? [...(yield* blockingBudgets(node)), ...(yield* lastCopies(node))] : [];
  if (causes.length > 0) return failing(node, 'DrainBlocked', 'is cordoned, and cannot be drained', { causes });
  return waiting(node, 'Cordoned', 'is cordoned, so it takes no new pods', {
    next: 'Uncordon the node when its maintenance is over.',
    command: kubectlOn(node, 'uncordon'),
  });
}

/** A finding if the node of the pod is gone or not ready. */
export function* lostNodeOf({ spec }: PodTemplateSpec): Reading<readonly Finding[]> {
  const nodeName = spec?.nodeName;
  if (!nodeName) return [];
  const node = yield* get(nodes, nodeName);
  if (node === 'absent')
    return [
      yield* missingObject(nodes, nodeName, undefined, {
        namedIn: 'spec.nodeName',
        next: 'Replace the pod. If its template sets nodeName, correct that.',
      }),
    ];
  return node && !isNodeReady(node) ? [notReady(node)] : [];
}

function notReady(node: Node): Finding {
  const full = podRangeProblem(node);
  if (full) return failing(node, 'CIDRNotAvailable', `cannot start: ${full}`, { next: fullPodRangesRemedy });
  const ready = getCondition(node.status?.conditions, 'Ready');
  if (ready?.status === 'False') {
    return failing(node, 'NodeNotReady', 'reports that it is not ready', {
      details: present(ready.message),
      next: 'Read the log of its kubelet.',
    });
  }
  return failing(
    node,
    'NodeUnreachable',
    `has been out of reach since ${ready?.lastTransitionTime ?? 'its creation'}`,
    {
      next: 'Check the machine, its network and its kubelet. If the machine is off for good, delete the Node, so that its pods are replaced.',
    },
  );
}

function* lastCopies({ metadata }: Node): Reading<readonly Finding[]> {
  const volumes = ((yield* list(persistentvolumes)) ?? []).filter(isReplicated);
  const allNodes = volumes.length > 0 && (yield* list(nodes));
  return volumes.flatMap((volume) => {
    const last = allNodes && onlyCopyOn(metadata.name, volume, allNodes);
    return last ? failing(volume, 'LastGoodCopy', `needs this node: ${last.text}`, { next: last.remedy }) : [];
  });
}

function* blockingBudgets(node: Node): Reading<readonly Finding[]> {
  const remaining = ((yield* list(pods, { fieldSelector: `spec.nodeName=${node.metadata.name}` })) ?? []).filter(
    isPodActive,
  );
  const spent = ((yield* list(poddisruptionbudgets)) ?? []).filter(({ status }) => !status?.disruptionsAllowed);
  return yield* collect(spent, function* (budget) {
    yield* pause();
    const selector = selectorOf(budget.spec?.selector);
    const held = remaining.filter(
      ({ metadata }) => metadata.namespace === budget.metadata.namespace && selector.matches(metadata.labels),
    );
    if (held.length === 0) return [];
    const { desiredHealthy = 0, currentHealthy = 0 } = budget.status ?? {};
    return [
      failing(
        budget,
        'BudgetExhausted',
        `allows no eviction: it needs ${counted(desiredHealthy, 'healthy pod')} and has ${currentHealthy}`,
        {
          details: [`its pods on this node: ${listedNames(held)}`],
          next: 'Add replicas on other nodes, or relax the budget.',
        },
      ),
    ];
  });
}

import { nodeMatchesPod, untoleratedTaint } from '@trireme/api-machinery';
import { counted } from '@trireme/base';
import { nodes } from '@trireme/schema/resources';
import type { DaemonSet } from '@trireme/schema/types/apps/v1';
import type { Pod } from '@trireme/schema/types/core/v1';
import { type Finding, failing, ok, type RefusedNode } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { refusalText } from '../pod/refusals.ts';
import { list, type Reading } from '../reads.ts';
import { labelsText, present } from '../wording.ts';
import { explainReplicas, outdatedPods } from './replicas.ts';

export function* explainDaemonSet(set: DaemonSet, inquiry: Inquiry): Reading<Finding> {
  const {
    desiredNumberScheduled: wanted = 0,
    currentNumberScheduled: existing = 0,
    numberAvailable: available = 0,
    updatedNumberScheduled = 0,
  } = set.status ?? {};
  const finding = yield* explainReplicas(set, { wanted, existing, available }, inquiry);
  if (finding.state !== 'ok') return finding;
  const skipped = inquiry.isSubject ? yield* skippedNodes(set) : [];
  const outdated = outdatedPods(set, wanted - updatedNumberScheduled);
  if (wanted > 0 && (outdated || skipped.length === 0)) return outdated ?? finding;
  if (wanted > 0) {
    return ok(set, 'NodesSkipped', `${finding.message}, but leaves out ${counted(skipped.length, 'node')}`, {
      nodes: skipped,
      next: 'If it should run there too, add a toleration to its template, or correct its selection of nodes.',
    });
  }
  const { nodeSelector, affinity } = set.spec.template.spec ?? {};
  return failing(set, 'NoMatchingNodes', 'has no pods: it selects no node whose taints it tolerates', {
    details: present(
      nodeSelector && `its nodeSelector: ${labelsText(nodeSelector)}`,
      affinity?.nodeAffinity && 'it has a node affinity',
    ),
    nodes: skipped,
    next: 'Label a node, or correct the nodeSelector, the node affinity or the tolerations of the template.',
    command: 'kubectl get nodes --show-labels',
  });
}

function* skippedNodes({ spec: { template } }: DaemonSet): Reading<readonly RefusedNode[]> {
  const pod: Pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: '' }, spec: template.spec ?? { containers: [] } };
  return ((yield* list(nodes)) ?? []).flatMap((node) => {
    // The controller adds tolerations for the taints that stand for conditions of the node.
    const taints = node.spec?.taints?.filter(({ key }) => !key.startsWith('node.kubernetes.io/'));
    const isTainted = untoleratedTaint(pod, taints, ['NoSchedule', 'NoExecute']) !== undefined;
    const filter = nodeMatchesPod(pod, node) ? isTainted && 'TaintToleration' : 'NodeAffinity';
    if (!filter) return [];
    const refusal = { node: node.metadata.name, plugin: filter, reasons: [filter] };
    return { node: refusal.node, filter, message: refusalText(refusal, pod, { ...node, spec: { taints } }, []) };
  });
}

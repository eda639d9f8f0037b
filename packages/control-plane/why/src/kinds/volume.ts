import { claimNamesOf } from '@trireme/rules/pods';
import {
  claimOfVolume,
  isHeldByMove,
  isReplicated,
  isUsableOn,
  nodeOfVolume,
  nodesWithGoodCopy,
  replicaHealth,
  restoredReason,
  volumeReportOf,
} from '@trireme/rules/volumes';
import { nodes, persistentvolumeclaims, persistentvolumes } from '@trireme/schema/resources';
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';
import { lastWarning } from '../events.ts';
import { type Finding, failing, ok, waiting } from '../finding.ts';
import { get, list, type Reading } from '../reads.ts';
import { kubectlOn, listed, present } from '../wording.ts';

export function* explainVolume(volume: PersistentVolume): Reading<Finding> {
  const { phase = 'Pending', message } = volume.status ?? {};
  const { claimRef, nodeAffinity } = volume.spec;
  const claim = `${claimRef?.namespace}/${claimRef?.name}`;
  if (phase === 'Failed') {
    return failing(volume, 'ReclaimFailed', `could not be cleaned up after its claim ${claim}`, {
      details: present(message ?? (yield* lastWarning(volume))?.message),
      next: 'Remove its data by hand, and delete the PersistentVolume.',
    });
  }
  if (phase === 'Released') return released(volume, waiting);
  if (isReplicated(volume)) return yield* copiesReport(volume);
  if (nodeAffinity && (yield* list(nodes))?.every((node) => !isUsableOn(volume, node))) {
    const terms = (nodeAffinity.required?.nodeSelectorTerms ?? []).flatMap(
      ({ matchExpressions = [] }) => matchExpressions,
    );
    return failing(volume, 'NoMatchingNodes', 'has a nodeAffinity that no node matches', {
      details: terms.map(({ key, operator, values = [] }) => `it needs ${key} ${operator} ${values.join()}`),
      next: 'Bring that node back, or create the volume again for a node that exists.',
    });
  }
  const reported = dataReport(volume);
  if (reported) return reported;
  if (phase === 'Bound') return ok(volume, 'Bound', `is bound to the claim ${claim}`);
  return (phase === 'Available' ? ok : waiting)(
    volume,
    phase,
    `is ${phase.toLowerCase()}${claimRef ? `, and reserved for the claim ${claim}` : ''}`,
  );
}

function* copiesReport(volume: PersistentVolume): Reading<Finding> {
  const allNodes = yield* list(nodes);
  const health = allNodes && replicaHealth(volume, allNodes);
  if (!health) return waiting(volume, 'CopiesUnknown', 'has copies whose nodes cannot be read');
  const { state, copies, problem } = health;
  if (state === 'deleting') return waiting(volume, 'CopiesDeleted', 'has no copies any more');
  const details = copies.map(({ node, text }) => `the copy on ${node} is ${text}`);
  if (!problem) return ok(volume, 'Replicated', 'has two good copies', { details });
  const extras = { next: problem.remedy };
  if (state === 'unavailable') return failing(volume, 'NoGoodCopy', problem.text, extras);
  return waiting(volume, state === 'creating' ? 'CreatingCopies' : 'OneGoodCopy', problem.text, extras);
}

/** A finding if the data of a built-in class is only on these cordoned nodes. */
export function dataOnCordoned(volume: PersistentVolume, cordoned: readonly string[]): readonly Finding[] {
  const holders = present(nodeOfVolume(volume), ...nodesWithGoodCopy(volume));
  if (holders.length === 0 || !holders.every((node) => cordoned.includes(node))) return [];
  return [
    failing(volume, 'DataOnCordonedNode', `has its data only on the cordoned ${listed(holders)}`, {
      next: `Uncordon ${holders.join(' or ')}, or move the data to another node.`,
      command: `trireme volume move ${claimOfVolume(volume)} --to NODE`,
    }),
  ];
}

/** The report of a node about the directory of a volume of the built-in provisioner. */
function dataReport(volume: PersistentVolume): Finding | undefined {
  const report = volumeReportOf(volume);
  if (!report) return undefined;
  const extras = { details: [report.message], next: report.remedy };
  return report.reason === restoredReason
    ? waiting(volume, 'DataRestored', 'has the data of an older copy', extras)
    : failing(volume, `Data${report.reason}`, 'does not have its data, so no pod starts on it', extras);
}

export function* dataReportOfClaim({ spec: { volumeName } }: PersistentVolumeClaim): Reading<Finding | undefined> {
  const volume = volumeName ? yield* get(persistentvolumes, volumeName) : undefined;
  if (typeof volume !== 'object') return undefined;
  return isReplicated(volume) ? yield* copiesReport(volume) : dataReport(volume);
}

/** The volumes that keep a pod waiting for their data. */
export function* volumesWithoutData(pod: Pod): Reading<readonly Finding[]> {
  const causes: Finding[] = [];
  for (const name of claimNamesOf(pod)) {
    const claim = yield* get(persistentvolumeclaims, name, pod.metadata.namespace);
    const finding = claim && claim !== 'absent' ? yield* dataReportOfClaim(claim) : undefined;
    if (finding?.state === 'failing' || finding?.reason === 'CreatingCopies') causes.push(finding);
  }
  return causes;
}

export function released(volume: PersistentVolume, inState: typeof failing): Finding {
  const { namespace, name } = volume.spec.claimRef ?? {};
  if (isHeldByMove(volume))
    return inState(volume, 'Moving', `is held by a move of the claim ${namespace}/${name}`, {
      next: 'Wait for the move. If it was interrupted, the list of claims shows how to continue.',
      command: `trireme volume list -n ${namespace}`,
    });
  return inState(
    volume,
    'Released',
    `is Released: its claimRef names the deleted claim ${namespace}/${name}, so no other claim can bind it`,
    {
      next: 'To use the volume with its data again, remove its claimRef.',
      command: kubectlOn(volume, 'patch', '-p', '{"spec":{"claimRef":null}}'),
    },
  );
}

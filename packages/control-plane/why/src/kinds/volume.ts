import { isUsableOn } from '@trireme/rules/volumes';
import { nodes } from '@trireme/schema/resources';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';
import { lastWarning } from '../events.ts';
import { type Finding, failing, ok, waiting } from '../finding.ts';
import { list, type Reading } from '../reads.ts';
import { kubectlOn, present } from '../wording.ts';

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
  if (nodeAffinity && (yield* list(nodes))?.every((node) => !isUsableOn(volume, node))) {
    const terms = (nodeAffinity.required?.nodeSelectorTerms ?? []).flatMap(
      ({ matchExpressions = [] }) => matchExpressions,
    );
    return failing(volume, 'NoMatchingNodes', 'has a nodeAffinity that no node matches', {
      details: terms.map(({ key, operator, values = [] }) => `it needs ${key} ${operator} ${values.join()}`),
      next: 'Bring that node back, or create the volume again for a node that exists.',
    });
  }
  if (phase === 'Bound') return ok(volume, 'Bound', `is bound to the claim ${claim}`);
  return (phase === 'Available' ? ok : waiting)(
    volume,
    phase,
    `is ${phase.toLowerCase()}${claimRef ? `, and reserved for the claim ${claim}` : ''}`,
  );
}

export function released(volume: PersistentVolume, inState: typeof failing): Finding {
  const { namespace, name } = volume.spec.claimRef ?? {};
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

import { expect, it } from 'vitest';
import { atRevision, decideReplicas } from './decide-replicas.ts';
import type { ReplicaReport } from './replica-protocol.ts';
import { isOutdated, type Replicas } from './replicas.ts';

const copies = ['a', 'b'].map((node) => ({ node, id: 1 }));
const record: Replicas = { port: 17_000, serial: 1, revision: 0, phase: 'ready', copies, retired: [] };
const asking: ReplicaReport = {
  id: 1,
  condition: 'Unpaired',
  isPrimary: true,
  needsMark: true,
  standsAlone: false,
  isFormatted: true,
  withoutPeerMs: 0,
};

function decide(stored: Replicas, node: string, fields: Partial<ReplicaReport> = {}) {
  const facts = { nowMs: 5, peerNode: 'ready', candidates: [], rebuildAfterMs: 60_000 } as const;
  return decideReplicas(stored, { ...facts, node, known: record, report: { ...asking, ...fields } });
}

it.each<[string, Replicas, Partial<ReplicaReport>, string[]]>([
  ['wins', atRevision(record, 20, 10), {}, ['b']],
  ['loses to an earlier one', decide(record, 'b').record, {}, ['a']],
  ['waits until it has met its peer', record, { condition: 'Unconfirmed' }, []],
  ['waits after a restore', atRevision({ ...record, revision: 10 }, 1_000_000), {}, []],
  ['waits after the restore of a new record', atRevision(record, 1_000_000, 10), {}, []],
])('a copy that asks to write alone %s', (_, stored, report, outdated) => {
  const decision = decide(stored, 'a', report);
  expect(decision.record.copies.filter(isOutdated).map(({ node }) => node)).toEqual(outdated);
  expect(decision.mayWriteAlone).toBe(outdated.includes('b'));
});

it('notes the size of a disk, which a restore can forget', () => {
  expect(decide(record, 'a', { diskBytes: 4096 }).record.copies[0]?.state?.diskBytes).toBe(4096);
});

it('remembers that a retired copy is incomplete', () => {
  const retired = [{ node: 'c', id: 1, state: { condition: 'Incomplete', isPrimary: false } } as const];
  expect(decide({ ...record, retired }, 'c', { condition: 'Starting' }).record.retired).toEqual(retired);
});

import { copyOn, offeringNode, volumeWith } from '@trireme/rules/testing';
import { expect, it } from 'vitest';
import type { ClusterFacts } from '../cluster-status.ts';
import { replicatedStatusesOf } from '../replicated-status.ts';
import { checkReplicated } from './replicated.ts';

const pair = [copyOn('a', 'Paired'), copyOn('b', 'Paired')];
const levelsOf = (nowMs: number, ...objects: Parameters<typeof replicatedStatusesOf>) =>
  checkReplicated({ replicated: replicatedStatusesOf(...objects) } as ClusterFacts, nowMs).map(({ level }) => level);

it('warns of a new volume only if it stays new', () => {
  const at = (nowMs: number) =>
    levelsOf(nowMs, [volumeWith(pair, { phase: 'blank' })], [offeringNode('a'), offeringNode('b')]);
  expect([at(1000), at(600_000)]).toEqual([['note'], ['warning']]);
});

it('explains only the first of many volumes, and gives an error for those without a good copy', () => {
  const volumes = [...Array(100).fill(volumeWith(pair)), volumeWith(pair.slice(1))];
  expect(levelsOf(0, volumes, [offeringNode('a')])).toEqual(['error', ...Array(6).fill('warning')]);
});

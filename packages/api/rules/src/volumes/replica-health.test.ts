import type { Node, PersistentVolume } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { copyOn, marked, offeringNode, volumeWith } from '../testing/index.ts';
import { onlyCopyOn } from './only-copy.ts';
import { replicaHealth } from './replica-health.ts';

const [a, b, c, deadB] = [offeringNode('a'), offeringNode('b'), offeringNode('c'), offeringNode('b', 'Unknown')];
const pair = [copyOn('a', 'Paired'), copyOn('b', 'Paired')];
const alone = copyOn('a', 'Unpaired');
const behind = (...copy: Parameters<typeof copyOn>) => volumeWith([marked(copyOn(...copy)), copyOn('b', 'Unpaired')]);

// The fourth column has the state of the volume and of each copy. A star marks the nodes that must stay.
it.each<[string, PersistentVolume, readonly Node[], string, RegExp]>([
  ['a pair', volumeWith(pair), [a, b], 'healthy good good', /^$/],
  ['a dead node', volumeWith(pair), [a, deadB, c], 'degraded good* unknown', /move shop\/db --from b --to c$/],
  ['no third node', volumeWith(pair), [a, deadB], 'degraded good* unknown', /no node can .*b: not ready/],
  ['no DRBD', volumeWith(pair), [a, { ...b, metadata: { name: 'b' } }], 'degraded good* unknown', /0\.4 or newer/],
  ['a removed node', volumeWith(pair), [a, c], 'degraded good* unknown', /removed.*builds a second/],
  ['one copy', volumeWith([alone]), [a], 'degraded good*', /has no other node/],
  [
    'a cut link',
    volumeWith([alone, copyOn('b', 'Unpaired', { isPrimary: true })]),
    [a, b],
    'degraded disconnected good*',
    /port 17000/,
  ],
  ['a resync', behind('a', 'Incomplete', { syncedPercent: 0 }), [a, b], 'degraded syncing good*', /0%.*Wait/],
  ['a failed disk', behind('a', 'Failed'), [a, b], 'degraded failed good*', /the disk of a/],
  [
    'only the outdated copy',
    behind('a', 'Unpaired'),
    [a, deadB],
    'unavailable outdated unknown*',
    /repair b.*force shop\/db --node a$/,
  ],
  ['only half a copy', behind('a', 'Incomplete'), [a, deadB], 'unavailable outdated unknown*', /from a backup$/],
  [
    'a boot',
    volumeWith(pair.with(0, copyOn('a', 'Unconfirmed'))),
    [a, deadB],
    'unavailable unconfirmed* unknown*',
    /--node a$/,
  ],
  [
    'a restore',
    volumeWith([alone, marked(copyOn('b', 'Paired'))], { confirmedBy: ['a'] }),
    [a, deadB],
    'unavailable unknown* unknown*',
    /restored record.*repair b/,
  ],
  [
    'half a forced copy',
    volumeWith([{ ...copyOn('a', 'Incomplete'), order: 'force' }]),
    [a],
    'unavailable outdated*',
    /forced copy cannot serve/,
  ],
  ['a new volume', volumeWith(pair, { phase: 'blank' }), [a, b], 'creating new new', /port 17000/],
  ['a damaged record', volumeWith(pair, { port: 1 }), [a, b], 'unavailable', /damaged/],
  ['deleted copies', volumeWith([]), [a, b], 'unavailable', /were deleted/],
  ['a released volume', { ...volumeWith([]), status: { phase: 'Released' } }, [a, b], 'deleting', /^$/],
])('judges %s', (_, volume, nodes, states, words) => {
  const { state, copies = [], problem } = replicaHealth(volume, nodes) ?? {};
  const ofCopies = copies.map((copy) => copy.state + (onlyCopyOn(copy.node, volume, nodes) ? '*' : ''));
  expect([state, ...ofCopies].join(' ')).toBe(states);
  expect(problem ? `${problem.text}. ${problem.remedy}` : '').toMatch(words);
});

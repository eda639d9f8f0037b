import { expect, it } from 'vitest';
import type { ClusterFacts } from '../cluster-status.ts';
import { checkAddresses, checkMoves } from './addresses.ts';

it.each([
  [['10.0.0.1:6380', '10.0.0.2:6380'], ['10.0.0.1', '10.0.0.2'], []],
  [['127.0.0.1:6380'], ['127.0.0.1'], []],
  [['127.0.0.1:6380', '127.0.0.1:6381'], [], []],
  [['10.0.0.1:6380', '127.0.0.1:6380'], [], [/member of m2 at 127\.0\.0\.1:6380.*--advertise-address/]],
  [['10.0.0.1:6380'], ['10.0.0.1', '10.0.2.15', '10.0.2.15'], [/node of m2, m3 at 10\.0\.2\.15.*--node-ip/]],
])('judges members at %j and nodes at %j', (members, nodes, wanted) => {
  const parts = (addresses: readonly string[]) =>
    addresses.map((address, at) => ({ name: `m${at + 1}`, address, ready: true, routes: {} }));
  const health = { members: parts(members).map(({ name, address }) => ({ name, peerUrl: `https://${address}` })) };
  const facts = { members: [{ health }], nodes: parts(nodes) } as unknown as ClusterFacts;
  const messages = checkAddresses(facts, 0).map(({ message }) => message);
  expect(messages).toEqual(wanted.map((each) => expect.stringMatching(each)));
});

it.each([
  [['ready', 'ready', 'silent'], false, ''],
  [['ready'], true, ''],
  [['ready'], false, 'run on n1: ./trireme setup --join 10.0.0.1:6443'],
  [['starting', 'silent', 'silent'], false, './trireme member find'],
  [['silent'], false, 'has no address'],
])('names the remedy for a move with the members %j and a node that is Ready: %s', (states, ready, wanted) => {
  const members = states.map((state) => ({ state, address: '10.0.0.1:6443', hasMajority: state === 'ready' }));
  const facts = { members, nodes: [{ name: 'n1', ready }] } as unknown as ClusterFacts;
  expect(checkMoves(facts, 0).map(({ message }) => message)).toEqual(wanted ? [expect.stringContaining(wanted)] : []);
});

import { expect, it } from 'vitest';
import type { ClusterFacts } from '../cluster-status.ts';
import { checkAddresses } from './addresses.ts';

it.each([
  [['10.0.0.1:6443', '10.0.0.2:6443'], ['10.0.0.1', '10.0.0.2'], []],
  [['127.0.0.1:6443'], ['127.0.0.1'], []],
  [['127.0.0.1:6443', '127.0.0.1:6444'], [], []],
  [['10.0.0.1:6443', '127.0.0.1:6443'], [], [/member of m2 at 127\.0\.0\.1:6443.*--advertise-address/]],
  [['10.0.0.1:6443'], ['10.0.0.1', '10.0.2.15', '10.0.2.15'], [/node of m2, m3 at 10\.0\.2\.15.*--node-ip/]],
])('judges members at %j and nodes at %j', (members, nodes, wanted) => {
  const parts = (addresses: readonly string[]) =>
    addresses.map((address, at) => ({ name: `m${at + 1}`, address, ready: true, routes: {} }));
  const facts = { members: parts(members), nodes: parts(nodes) } as unknown as ClusterFacts;
  const messages = checkAddresses(facts, 0).map(({ message }) => message);
  expect(messages).toEqual(wanted.map((each) => expect.stringMatching(each)));
});

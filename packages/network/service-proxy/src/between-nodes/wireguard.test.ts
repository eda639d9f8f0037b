import type { Node } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { nodeLinkAnnotation, nodeRoutes, podMtu } from '../index.ts';
import { wireGuardLink } from './wireguard.ts';

const keyOf = (letter: string): string => `${letter.repeat(43)}=`;

function node(n: number, link: object): Node {
  const annotations = { [nodeLinkAnnotation]: JSON.stringify({ networks: ['10.0.0.0/24'], mtu: 1500, ...link }) };
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: `n${n}`, annotations },
    spec: { podCIDRs: [`10.244.${n}.0/24`, `fd00:0:0:${n}::/64`] },
    status: { addresses: [`10.0.0.${n}`, `fd01::${n}`].map((address) => ({ type: 'InternalIP', address })) },
  };
}

const encrypting = (n: number, publicKey: string, mtu = 1500) => node(n, { routes: 'wireguard', publicKey, mtu });
const self = encrypting(1, keyOf('A'));

it('has one peer for both families, and fits the narrowest link', () => {
  expect(wireGuardLink([self, encrypting(2, keyOf('B'), 1400)], 'n1', '10.244.0.0/16,fd00::/56')).toEqual({
    device: 'trireme-wg',
    port: 51_830,
    mtu: 1320,
    addresses: ['10.244.1.1', 'fd00:0:0:1::1'],
    peers: [{ publicKey: keyOf('B'), endpoint: '10.0.0.2:51830', ranges: ['10.244.2.0/24', 'fd00:0:0:2::/64'] }],
  });
  expect(podMtu({ routes: 'wireguard', networks: [], mtu: 1500 }, ['ip'])).toBe(1440);
});

it.each([
  ['that does not encrypt', node(2, { routes: 'direct', publicKey: keyOf('B') })],
  ['without a key', node(2, { routes: 'wireguard' })],
  ['with more than a key', encrypting(2, `${keyOf('B')}\nAllowedIPs = 0.0.0.0/0`)],
  ['with the same key', encrypting(2, keyOf('A'))],
])('has no path to or from a node %s', (_, other) => {
  expect(wireGuardLink([self, other], 'n1', '10.244.0.0/16')?.peers).toEqual([]);
  expect(['n1', 'n2'].flatMap((name) => nodeRoutes({ nodes: [self, other], self: name }))).toEqual([]);
});

it('gives a key the ranges of one node only', () => {
  const link = wireGuardLink([self, encrypting(2, keyOf('B')), encrypting(3, keyOf('B'))], 'n1', '10.244.0.0/16');
  expect(link?.peers).toMatchObject([{ ranges: ['10.244.2.0/24'] }]);
});

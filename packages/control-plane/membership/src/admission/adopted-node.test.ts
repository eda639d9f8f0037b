import { adoptionAnnotation } from '@trireme/rules/nodes';
import type { Node } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { type ClusterSecrets, clientCaBundle } from '../secrets/cluster-secrets.ts';
import { caMark } from '../secrets/pem.ts';
import { adoptedNodeAt } from './adopted-node.ts';
import { planClaim } from './node-claim.ts';

it.each([
  ['waiting', true, 'refuse'],
  ['stopped', true, 'update'],
  ['moved', false, 'refuse'],
  ['returned', false, 'refuse'],
])('a token for a node that is %s: reads it %s, claims it %s', (state, isShown, type) => {
  const metadata = { name: 'a', annotations: { [adoptionAnnotation]: state } };
  const node: Node = {
    apiVersion: 'v1',
    kind: 'Node',
    metadata,
    status: { addresses: [{ type: 'InternalIP', address: '10.0.0.2' }] },
  };
  expect(adoptedNodeAt(['10.0.0.2'], { nodes: [node], pods: [], volumes: [] }) !== undefined).toBe(isShown);
  expect(planClaim(node, { nodeName: 'a', nodeKey: 'k', hasCertificate: false, caMark: 'c' }).type).toBe(type);
});

it("ends the trust in the old cluster's clients with the first rotation", () => {
  const pem = (text: string) => `-----BEGIN CERTIFICATE-----${text}-----END CERTIFICATE-----`;
  const adopted = { clientCaPem: 'old', clientCaName: '', caMark: caMark(pem('AAAA')) };
  const bundle = (ca: string) => clientCaBundle({ adopted, ca: { certificatePem: pem(ca) } } as ClusterSecrets);
  expect([bundle('AAAA'), bundle('BBBB')]).toEqual([`${pem('AAAA')}old`, pem('BBBB')]);
});

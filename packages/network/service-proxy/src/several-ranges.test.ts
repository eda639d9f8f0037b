import { expect, it } from 'vitest';
import { http, node, service, slice } from '../test/objects.ts';
import { serviceRules } from './host/testing/first-sync.ts';
import { renderNft, wireGuardRules } from './index.ts';

const [first, added] = ['10.244.0.0/16', '172.20.0.0/16'];
const local = { type: 'NodePort', ports: [{ ...http, nodePort: 30_080 }], externalTrafficPolicy: 'Local' } as const;
const objects = {
  services: [service('web', local), service('plain', { clusterIP: '10.96.0.21' })],
  endpointSlices: ['web', 'plain'].map((name) => slice(name, ['10.244.0.5', '10.244.1.6'])),
  clusterAddresses: ['10.0.0.2'],
};
const tables = {
  Services: (clusterCidr: string) => [serviceRules({ ...node, ...objects, clusterCidr })],
  'Services beside a plugin': (clusterCidr: string) => [
    serviceRules({ ...node, ...objects, clusterCidr, options: { hasPlugin: true } }),
  ],
  WireGuard: (clusterCidr: string) => wireGuardRules(`fd00::/56,${clusterCidr}`, '10.244.0.0/24,fd00::/64'),
};

it.each(Object.entries(tables))('the rules of %s treat an added range as the first', (_, rulesFor) => {
  const render = (ranges: string): string => rulesFor(ranges).map(renderNft).join('');
  expect(render(first)).toContain(first);
  expect(render(`${first},${added}`)).toBe(render(first).replaceAll(first, `{ ${first}, ${added} }`));
});

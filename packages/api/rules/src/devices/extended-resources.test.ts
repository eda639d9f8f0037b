import type { Container } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { extendedClaimOf } from './extended-resources.ts';

const gpu = 'example.com/gpu';
const container = (name: string, count: number, more: Partial<Container> = {}): Container => ({
  name,
  resources: { requests: { cpu: '1', [gpu]: String(count) } },
  ...more,
});

it('lends init containers the devices of later containers, and asks once for the rest', () => {
  const initContainers = [
    container('sidecar', 1, { restartPolicy: 'Always' }),
    container('small', 3),
    container('large', 5),
  ];
  const spec = { initContainers, containers: [container('app', 2), container('none', 0)] };
  const { claim, status } = extendedClaimOf(
    { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'p', uid: 'u' }, spec },
    new Map([[gpu, 'gpus']]),
  );
  expect(claim.spec.devices?.requests?.map(({ name, exactly }) => `${name} ${exactly?.count}`)).toEqual([
    'container-0-request-1 1',
    'container-2-request-1 3',
    'container-3-request-1 2',
  ]);
  expect(
    status.requestMappings.map(({ containerName, requestName }) => `${containerName} ${requestName.split('-')[1]}`),
  ).toEqual(['sidecar 0', 'app 3', 'small 3', 'small 2', 'large 3', 'large 2']);
});

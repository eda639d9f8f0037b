import {
  endpointslices,
  ingressclasses,
  ingresses,
  namespaces,
  networkpolicies,
  nodes,
  pods,
  secrets,
} from '@trireme/schema/resources';
import type { Ingress } from '@trireme/schema/types/networking/v1';
import { createWorld } from '@trireme/service-proxy/testing';
import { describe, expect, it } from 'vitest';
import type { HttpDataPath } from '../http-data-path.ts';
import { ingressSource } from '../ingress/ingress-routing.ts';
import { triremeIngressClass } from '../ingress/our-class.ts';
import type { HttpRouting } from '../routing.ts';
import { createHttpHost } from './create-http-host.ts';

const metadata = { name: 'web', namespace: 'default' };
const ingress: Ingress = {
  apiVersion: 'networking.k8s.io/v1',
  kind: 'Ingress',
  metadata,
  spec: {
    ingressClassName: 'trireme',
    defaultBackend: { service: { name: 'web', port: { number: 80 } } },
    tls: [{ secretName: 'web' }],
  },
};
const data = { 'tls.crt': btoa('certificate'), 'tls.key': btoa('key') };
const secret = { apiVersion: 'v1', kind: 'Secret', metadata, data } as const;

function createFakeDataPath() {
  const state = { starts: 0, isRunning: false, routings: [] as HttpRouting[], backends: [] as string[] };
  const connect = (): HttpDataPath => {
    if (!state.isRunning) state.starts++;
    state.isRunning = true;
    return {
      async route(routing) {
        state.routings.push(routing);
        return routing.listeners.map(({ port }) => ({
          port,
          ...(port === 443 && { problem: 'the address is in use' }),
        }));
      },
      setBackends(backends) {
        for (const [key, { endpoints }] of backends) {
          state.backends.push(
            `${key} ${endpoints.map(({ address, port, source }) => `${address}:${port}${source ? ` from ${source}` : ''}`)}`,
          );
        }
      },
      stop: async () => undefined,
    };
  };
  const end = async (): Promise<void> => {
    state.isRunning = false;
  };
  return { state, dataPathProcess: { connect, end } };
}

it('serves HTTP while there is an Ingress, and follows endpoints and certificates', async () => {
  const world = createWorld();
  const { api, time } = world;
  const published: (readonly number[])[] = [];
  const { state, dataPathProcess } = createFakeDataPath();
  const host = createHttpHost(
    {
      ...world,
      client: api,
      dataPathProcess,
      publish: async (served) => void published.push(served.map(({ port }) => port)),
    },
    { nodeName: 'n1', sources: [ingressSource] },
  );
  await api.resource(ingressclasses).create(triremeIngressClass);
  await world.addService('web');
  const slice = await world.addSlice('web', ['10.244.0.5']);
  const started = host.start();
  await time.advance(1000);
  await started;
  expect(state).toMatchObject({ starts: 0, routings: [] });

  await api.resource(ingresses).create(ingress);
  await time.advance(1000);
  expect(state).toMatchObject({ starts: 1, backends: ['default/web:80 10.244.0.5:8080'] });
  expect(published).toEqual([[], [80]]);
  expect(world.warnings).toEqual(['cannot serve HTTP on this node']);

  const [endpoint] = slice.endpoints ?? [];
  await api.resource(endpointslices).update({ ...slice, endpoints: [{ ...endpoint, addresses: ['10.244.0.6'] }] });
  await time.advance(1000);
  expect(state.backends.at(-1)).toBe('default/web:80 10.244.0.6:8080');
  expect(state.routings).toHaveLength(1);

  await api.resource(secrets).create(secret);
  await time.advance(1000);
  expect(state.routings.at(-1)?.listeners[1]?.certificates?.[0]?.pair).toEqual({
    certificate: 'certificate',
    key: 'key',
  });

  await api.resource(ingresses).delete(metadata);
  await time.advance(1000);
  expect(published.at(-1)).toEqual([]);
  expect(state).toMatchObject({ starts: 1, isRunning: false });
  await host.stop();
});

it('prefers the endpoints whose hints name the zone of its node', async () => {
  const world = createWorld();
  const { api, time } = world;
  const { state, dataPathProcess } = createFakeDataPath();
  const inZone = (zone: string) => ({ name: 'n1', labels: { 'topology.kubernetes.io/zone': zone } });
  const node = await api.resource(nodes).create({ apiVersion: 'v1', kind: 'Node', metadata: inZone('a') });
  await api.resource(ingressclasses).create(triremeIngressClass);
  await api.resource(ingresses).create(ingress);
  await world.addService('web');
  const endpoints = ['a', 'b'].map((name, at) => ({ addresses: [`10.244.${at}.5`], hints: { forZones: [{ name }] } }));
  await api.resource(endpointslices).update({ ...(await world.addSlice('web', [])), endpoints });
  const host = createHttpHost(
    { ...world, client: api, dataPathProcess, publish: async () => undefined },
    { nodeName: 'n1', sources: [ingressSource] },
  );
  void host.start();
  await time.advance(1000);
  await api.resource(nodes).update({ ...node, metadata: { ...node.metadata, ...inZone('b') } });
  await time.advance(1000);
  expect(state.backends).toEqual(['default/web:80 10.244.0.5:8080', 'default/web:80 10.244.1.5:8080']);
  await host.stop();
});

describe('after a restart', () => {
  /** The data path of the previous proxy runs. The server does not serve the resources of the second source. */
  async function restart(world = createWorld()) {
    const { state, dataPathProcess } = createFakeDataPath();
    state.isRunning = true;
    const absent = { reads: [{ ...ingresses, group: 'absent.example' }], route: () => ({ listeners: [] }) };
    const host = createHttpHost(
      { ...world, client: world.api, dataPathProcess, publish: async () => undefined },
      { nodeName: 'n1', sources: [ingressSource, absent] },
    );
    void host.start();
    await world.time.advance(1000);
    await host.stop();
    return state;
  }

  it('sends no routing before it has the certificates, and leaves the data path running', async () => {
    const world = createWorld();
    await world.api.resource(ingressclasses).create(triremeIngressClass);
    await world.api.resource(ingresses).create(ingress);
    await world.api.resource(secrets).create(secret);
    const { routings, ...state } = await restart(world);
    expect(routings.map(({ listeners }) => listeners[1]?.certificates?.[0]?.pair?.key)).toEqual(['key']);
    expect(state).toMatchObject({ starts: 0, isRunning: true });
  });

  it('ends the data path if the last Ingress was deleted meanwhile', async () => {
    expect(await restart()).toMatchObject({ isRunning: false });
  });
});

it('sends the data path only the endpoints that network policies let it reach', async () => {
  const world = createWorld();
  const { api, time } = world;
  const { state, dataPathProcess } = createFakeDataPath();
  const held: string[] = [];
  const ownAddresses = { hold: async (address: string) => held.push(address) > 0, release: async () => undefined };
  const host = createHttpHost(
    { ...world, client: api, dataPathProcess, ownAddresses, publish: async () => undefined },
    { nodeName: 'n1', sources: [ingressSource] },
  );
  await api.resource(nodes).create({
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: 'n1' },
    spec: { podCIDRs: ['10.244.0.0/24'] },
    status: { addresses: [{ type: 'InternalIP', address: '10.0.0.1' }] },
  });
  await api.resource(namespaces).create({
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name: 'kube-system', labels: { name: 'kube-system' } },
  });
  await api.resource(ingressclasses).create(triremeIngressClass);
  await api.resource(ingresses).create(ingress);
  await world.addService('web');
  await world.addSlice('web', ['10.244.0.5', '10.244.1.5']);
  for (const [nodeName, ip] of [
    ['n1', '10.244.0.5'],
    ['n2', '10.244.1.5'],
  ] as const) {
    const spec = { nodeName, containers: [{ name: 'c' }] };
    await api.resource(pods).create({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { ...metadata, name: nodeName },
      spec,
      status: { podIPs: [{ ip }] },
    });
  }
  const policies = api.resource(networkpolicies);
  const denial = await policies.create({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata,
    spec: { podSelector: {} },
  });
  void host.start();
  await time.advance(1000);
  await policies.update({ ...denial, spec: { podSelector: {}, ingress: [{ from: [{ namespaceSelector: {} }] }] } });
  await time.advance(1000);
  await policies.delete(metadata);
  await time.advance(1000);
  expect(state.backends).toEqual([
    'default/web:80 ',
    'default/web:80 10.244.0.5:8080,10.244.1.5:8080 from 10.244.0.0',
    'default/web:80 10.244.0.5:8080,10.244.1.5:8080',
  ]);
  expect(held).toEqual(['10.244.0.0']);
  await host.stop();
});

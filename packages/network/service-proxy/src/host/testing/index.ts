import { createInformerFactory } from '@trireme/client';
import { createFakeApi, type FakeApi } from '@trireme/client/testing';
import type { ConnectionTable, Logger, NodeRoute, PacketFilter, RouteTable } from '@trireme/ports';
import { endpointslices, nodes, services } from '@trireme/schema/resources';
import type { Node, Service, ServiceSpec } from '@trireme/schema/types/core/v1';
import type { EndpointSlice } from '@trireme/schema/types/discovery/v1';
import { createSeededRandom, createVirtualTime, type VirtualTime } from '@trireme/testkit';
import type { ProxyHostDeps, ProxyHostOptions } from '../create-proxy-host.ts';

export { networkPolicyRules, type ServiceRulesInput, serviceRules } from './first-sync.ts';

export const proxyOptions: ProxyHostOptions = {
  nodeName: 'n1',
  nodeAddresses: ['10.0.0.1'],
  podCidr: '10.244.0.0/24',
  clusterCidr: '10.244.0.0/16',
  serviceCidr: '10.96.0.0/12',
};

/** A kernel that records scripts and routes, and refuses those for which `refuse` returns true. */
export interface FakeKernel {
  readonly nft: PacketFilter;
  readonly conntrack: ConnectionTable;
  readonly routes: RouteTable;
  readonly scripts: string[];
  readonly forgotten: string[];
  readonly routeTable: Map<string, NodeRoute>;
  /** Changes the table like another program. */
  meddle(): void;
  /** As `nft flush ruleset`. */
  flush(): void;
  refuse: ((what: string) => boolean) | undefined;
}

function createFakeKernel(): FakeKernel {
  const scripts: string[] = [];
  const forgotten: string[] = [];
  const routeTable = new Map<string, NodeRoute>();
  const tables = { ip: '', ip6: '' };
  const ask = async (what: string): Promise<void> => {
    if (kernel.refuse?.(what)) throw new Error('the kernel says no');
  };
  const kernel: FakeKernel = {
    scripts,
    forgotten,
    routeTable,
    refuse: undefined,
    meddle() {
      tables.ip += ' meddled';
    },
    flush() {
      tables.ip = '';
      tables.ip6 = '';
    },
    nft: {
      handle: async (family) => (tables[family] === '' ? undefined : 1),
      async apply(script) {
        await ask(script);
        scripts.push(script);
        const family = /\bip6 trireme/.test(script) ? 'ip6' : 'ip';
        tables[family] = script.startsWith('table ') ? script : tables[family] + script;
      },
      list: async (family) => tables[family],
    },
    conntrack: {
      async forget(filter) {
        await ask('conntrack');
        forgotten.push(filter.join(' '));
      },
    },
    routes: {
      list: async () => [...routeTable.values()],
      async replace(route) {
        await ask(`route ${route.cidr}`);
        routeTable.set(route.cidr, route);
      },
      async remove({ cidr }) {
        routeTable.delete(cidr);
      },
    },
  };
  return kernel;
}

export interface World extends ProxyHostDeps {
  readonly time: VirtualTime;
  readonly api: FakeApi;
  readonly kernel: FakeKernel;
  readonly warnings: string[];
  addService(name: string, spec?: ServiceSpec): Promise<Service>;
  addSlice(name: string, addresses: readonly string[], protocol?: 'TCP' | 'UDP'): Promise<EndpointSlice>;
  /** `podCidr` and `address`: one, or one of each family with a comma between them. */
  addNode(name: string, podCidr: string, address: string): Promise<Node>;
}

export function createWorld(): World {
  const time = createVirtualTime();
  const random = createSeededRandom(1);
  const api = createFakeApi({ time, random });
  const warnings: string[] = [];
  const logger: Logger = {
    with: () => logger,
    log: (level, message) => {
      if (level === 'warn' || level === 'error') warnings.push(message);
    },
  };
  const kernel = createFakeKernel();
  return {
    time,
    api,
    kernel,
    warnings,
    logger,
    informers: createInformerFactory({ client: api, time, random, logger }, { freeze: true }),
    nft: kernel.nft,
    conntrack: kernel.conntrack,
    routes: kernel.routes,
    addService: (name, spec = {}) =>
      api.resource(services).create({
        apiVersion: 'v1',
        kind: 'Service',
        metadata: { name, namespace: 'default' },
        spec: { clusterIP: '10.96.0.20', ports: [{ name: 'p', port: 80, protocol: 'TCP' }], ...spec },
      }),
    addSlice: (name, addresses, protocol = 'TCP') =>
      api.resource(endpointslices).create({
        apiVersion: 'discovery.k8s.io/v1',
        kind: 'EndpointSlice',
        metadata: { name, namespace: 'default', labels: { 'kubernetes.io/service-name': name } },
        addressType: 'IPv4',
        ports: [{ name: 'p', port: 8080, protocol }],
        endpoints: addresses.map((address) => ({ addresses: [address], conditions: { ready: true } })),
      }),
    addNode: (name, podCidr, address) =>
      api.resource(nodes).create({
        apiVersion: 'v1',
        kind: 'Node',
        metadata: { name },
        spec: { podCIDR: podCidr.split(',')[0], podCIDRs: podCidr.split(',') },
        status: { addresses: address.split(',').map((each) => ({ type: 'InternalIP', address: each })) },
      }),
  };
}

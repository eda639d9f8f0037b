import type { Cloud, CloudMachine } from '@trireme/cluster/node';
import type { CloudHook } from '../src/index.ts';

/** A cloud in memory. Every machine exists and runs, unless `states` says otherwise. */
export function createFakeCloud() {
  const states = new Map<string, CloudMachine['state']>();
  /** Node names by range. */
  const routes = new Map<string, string>();
  /** '80 to node-1,node-2' by the name of the Service. */
  const balancers = new Map<string, string>();
  /** Calls such as 'createRoute node-1'. */
  const calls: string[] = [];
  const failing = new Set<string>();
  const enter = (hook: CloudHook, subject = ''): void => {
    calls.push(`${hook} ${subject}`);
    if (failing.has(`${hook} ${subject}`)) throw new Error('quota exceeded');
  };
  const cloud: Cloud = {
    async describeMachine({ node }) {
      const { name } = node.metadata;
      enter('describeMachine', name);
      const addresses = [{ type: 'ExternalIP', address: `192.0.2.${name.at(-1)}` }];
      return { state: states.get(name) ?? 'running', providerId: `fake://${name}`, zone: 'a', addresses };
    },
    listRoutes: async () => [...routes].map(([cidr, nodeName]) => ({ cidr, nodeName })),
    async createRoute({ cidr, node }) {
      enter('createRoute', node.metadata.name);
      if (routes.has(cidr)) throw new Error('the range has a route');
      routes.set(cidr, node.metadata.name);
    },
    deleteRoute: async ({ cidr }) => void routes.delete(cidr),
    async ensureLoadBalancer({ service: { metadata, spec }, nodes }) {
      enter('ensureLoadBalancer', metadata.name);
      balancers.set(metadata.name, `${spec.ports?.[0]?.port} to ${nodes.map((node) => node.metadata.name)}`);
      return [{ hostname: `${metadata.name}.example` }];
    },
    async deleteLoadBalancer({ service: { metadata } }) {
      enter('deleteLoadBalancer', metadata.name);
      balancers.delete(metadata.name);
    },
  };
  return { cloud, states, routes, balancers, calls, failing };
}

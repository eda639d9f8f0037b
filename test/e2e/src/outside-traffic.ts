import { Agent } from 'node:https';
import { eventually } from '@trireme/programs';
import { nodeAddresses } from './cluster-state.ts';
import { gateway, service } from './manifests.ts';
import { requestPage } from './page-requests.ts';
import type { Space } from './space.ts';
import { type SteadyRequests, startSteadyRequests } from './steady-requests.ts';
import { createTlsSecret } from './tls-secret.ts';

/** A client outside the nodes that uses one way into the cluster, at the address of one node. */
export interface OutsideClient extends SteadyRequests {
  readonly way: 'balancer' | 'local-balancer' | 'sticky-balancer' | 'ingress' | 'gateway';
  readonly node: string;
}

const pauseMs = 50;

/** Exposes the web servers with the label app=web in all ways, and starts the clients when each way works at each node. */
export async function startOutsideTraffic(space: Space): Promise<readonly OutsideClient[]> {
  const balancer = (name: string, port: number, spec: object = {}): object => ({
    ...service('web', { type: 'LoadBalancer', ports: [{ port, targetPort: 8080 }], ...spec }),
    metadata: { name },
  });
  const tls = await createTlsSecret(space, 'web.example');
  await space.apply(
    service('web'),
    balancer('balancer', 8091),
    balancer('local-balancer', 8092, { externalTrafficPolicy: 'Local' }),
    balancer('sticky-balancer', 8093, { sessionAffinity: 'ClientIP' }),
    ...gateway('web', 8094, [{ backendRefs: [{ name: 'web', port: 80 }] }]),
  );
  await space.kubectl('create ingress web --rule=web.example/*=web:80,tls=certificate');
  await space.kubectl('rollout status daemonset/web');
  // The clients of the Ingress keep their connections. All others connect for each request.
  const ways = [
    ['balancer', { port: 8091 }],
    ['local-balancer', { port: 8092 }],
    ['sticky-balancer', { port: 8093 }],
    ['gateway', { port: 8094 }],
    ['ingress', { port: 443, ...tls, agent: new Agent({ keepAlive: true }) }],
  ] as const;
  const targets = [...(await nodeAddresses())].flatMap(([node, host]) =>
    ways.map(([way, options]) => ({ way, node, options: { ...options, host } })),
  );
  for (const { way, node, options } of targets) await eventually(`${way} at ${node}`, () => requestPage(options));
  return targets.map(({ options, ...target }) => ({ ...target, ...startSteadyRequests(options, pauseMs) }));
}

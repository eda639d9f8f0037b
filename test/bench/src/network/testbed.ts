import { join } from 'node:path';
import { mustRun } from '@trireme/adapter-system';
import type { ApiClient } from '@trireme/client';
import { nodes } from '@trireme/schema/resources';
import { connectAdministrator } from '../run/administrator.ts';
import { type Child, openWorkshop, type Workshop } from '../run/processes.ts';
import { startNginx } from './nginx.ts';
import type { NodeJob } from './node-job.ts';
import { until } from './until.ts';

export const nodeAddress = '10.0.0.2';
export const endpointPort = 8080;
const nodeName = 'bench';
const [podRange, nodePodRange, serviceRange] = ['10.244.0.0/16', '10.244.0.0/24', '10.96.0.0/16'];
const clientAddress = '10.244.0.2';

/** An API server without the controllers of Kubernetes, and a node without a proxy. */
export interface Testbed {
  readonly workshop: Workshop;
  readonly client: ApiClient;
  readonly nodeDirectory: string;
  /** A web server at all addresses of pods. Its page is the address at which it was reached. */
  readonly endpoints: Child;
  startOurProxy(): Child;
  startKubeProxy(program: string): Child;
}

export async function startTestbed({ trireme, threads, directory: parent }: NodeJob): Promise<Testbed> {
  await prepareNamespace();
  const workshop = await openWorkshop(parent);
  const { directory } = workshop;
  const run = (command: string, flags: readonly string[], env: Record<string, string> = {}): Child =>
    workshop.run({ ...trireme, args: [...trireme.args, command, ...flags], env }, join(directory, `${command}.log`));
  const serverData = ['--data-dir', join(directory, 'server')];
  const kubeconfig = join(directory, 'server', 'admin.kubeconfig');
  run('server', [
    ...[...serverData, '--advertise-address', nodeAddress, '--pod-cidr', podRange, '--service-cidr', serviceRange],
    ...['--disable-scheduler', '--disable-controller-manager'],
  ]);
  const connect = (): ApiClient => connectAdministrator(kubeconfig);
  await until(
    'the API',
    async () => (await connect().raw({ method: 'GET', path: '/readyz', headers: {} })).status === 200,
  );
  const client = connect();

  // The agent only registers the node and fetches the credentials of its proxy.
  const token = await mustRun(trireme.program, [...trireme.args, 'token', 'create', '--role', 'agent', ...serverData]);
  const place = ['--node-ip', nodeAddress, '--pod-cidr', nodePodRange];
  const joining = ['--join', `${nodeAddress}:6443`, '--node-name', nodeName, '--runtime', 'simulated'];
  const agent = run('agent', [...place, ...joining, '--data-dir', directory], { TRIREME_TOKEN: token.trim() });
  await until(
    'the node',
    async () => (await client.resource(nodes).get({ name: nodeName })).status?.addresses !== undefined,
  );
  await agent.stop();

  const nodeDirectory = join(directory, 'nodes', nodeName);
  const kubeProxyFlags = [
    ...['--proxy-mode=nftables', `--kubeconfig=${kubeconfig}`, `--hostname-override=${nodeName}`],
    // The limit of tracked connections belongs to the whole machine.
    ...[`--cluster-cidr=${podRange}`, '--conntrack-max-per-core=0'],
  ];
  return {
    workshop,
    client,
    nodeDirectory,
    endpoints: startNginx(workshop, 'endpoints', `server { listen ${endpointPort}; return 200 $server_addr; }`),
    startOurProxy: () =>
      run('proxy', [...place, '--directory', nodeDirectory], { TRIREME_HTTP_THREADS: String(threads) }),
    startKubeProxy: (program) => workshop.run({ program, args: kubeProxyFlags }, join(directory, 'kube-proxy.log')),
  };
}

/** All addresses of pods are local. Clients of Services have the address of a pod, so neither proxy masquerades them. */
async function prepareNamespace(): Promise<void> {
  await mustRun('mount', ['-t', 'tmpfs', 'run', '/run']);
  const commands = [
    'link set lo up',
    `address add ${nodeAddress}/32 dev lo`,
    `route add local ${podRange} dev lo`,
    `route add ${serviceRange} dev lo src ${clientAddress}`,
  ];
  await mustRun('ip', ['-batch', '-'], { stdin: commands.join('\n') });
}

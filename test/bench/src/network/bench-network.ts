import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runCommand } from '@trireme/adapter-system';
import { describeEnvironment } from '../report/environment.ts';
import type { Report } from '../report/report.ts';
import { findKubernetesProgram } from '../run/kubernetes-program.ts';
import { openWorkshop } from '../run/processes.ts';
import { bundleTrireme } from '../store/ours.ts';
import type { NodeJob, NodeMessage, Results } from './node-job.ts';
import type { NetworkBenchOptions } from './options.ts';

const method = [
  'One network namespace has the API server, the proxy, the clients (wrk) and the endpoints (nginx). Each Service has two endpoints.',
  'Connections: one request each, to a cluster IP. Their CPU is that of client and endpoint, in whose calls the kernel runs the rules.',
  'Endpoint to traffic: from the request that changes an EndpointSlice to the first answer of the new endpoint.',
  'The CPU of a proxy includes the nft processes that it starts. kube-proxy has its default periods.',
  'Ingress: kept connections (their handshakes count), a short page; nginx keeps its connections to the endpoint and adds the same headers. Each side has --threads threads or workers.',
  'The Node.js floor only copies bytes between two sockets.',
];

/** The namespace has no link to any other. Its processes and mounts end with its first process. */
const isolation = ['--net', '--pid', '--mount-proc', '--fork', '--kill-child'];

/** Measures the proxy of a node beside kube-proxy, and its HTTP data path beside nginx and Traefik. */
export async function benchNetwork(options: NetworkBenchOptions, say: (line: string) => void): Promise<Report> {
  await requireTools();
  const nginx = /nginx\/\S+/.exec((await runCommand('nginx', ['-v'])).stderr)?.[0].replace('/', ' ');
  const traefik = /Version: +(\S+)/.exec((await runCommand('traefik', ['version'])).stdout)?.[1];
  const needsPeer = options.only.includes('services');
  const kubeProxy = needsPeer ? await findKubernetesProgram('kube-proxy', options.peer, say) : undefined;
  const trireme = bundleTrireme([]);
  const workshop = await openWorkshop(options.directory);
  try {
    const { directory } = workshop;
    const environment = describeEnvironment(directory);
    const logFile = join(directory, 'node.log');
    const args = [...isolation, process.execPath, join(import.meta.dirname, 'node-process.ts')];
    // kube-proxy would use the machine's HTTP proxy, which the namespace cannot reach.
    const node = workshop.run({ program: 'unshare', args, env: { NO_PROXY: '*' } }, logFile, { pipe: true });
    node.send({
      ...options,
      directory,
      trireme,
      kubeProxy: kubeProxy?.path,
      hasTraefik: traefik !== undefined,
    } satisfies NodeJob);
    const results = await new Promise<Results>((resolve, reject) => {
      node.onMessage((received) => {
        const message = received as NodeMessage;
        if (typeof message === 'string') say(message);
        else resolve(message);
      });
      node.onEnd((how) => reject(new Error(`measure the network: ${how}: ${readFileSync(logFile, 'utf8')}`)));
    });
    const peer = [kubeProxy && `${kubeProxy.title} (nftables)`, nginx, traefik && `Traefik ${traefik}`]
      .filter(Boolean)
      .join(', ');
    const warnings =
      needsPeer && !kubeProxy ? ['kube-proxy is missing. Install Go, or name its directory by --peer.'] : [];
    if (!traefik && options.only.includes('ingress')) warnings.push('traefik is not on PATH, so it was not measured.');
    const about = { benchmark: 'network', date: new Date().toISOString(), environment, method };
    return { ...about, contenders: { ours: 'trireme', peer }, ...results, demands: [], failed: [], warnings };
  } finally {
    await workshop.close();
  }
}

async function requireTools(): Promise<void> {
  if (process.getuid?.() !== 0) throw new Error('create a network namespace: run this benchmark as root, on Linux');
  for (const tool of ['nginx', 'wrk', 'nft', 'conntrack', 'ip', 'unshare']) {
    if ((await runCommand(tool, ['-V'])).code !== 127) continue;
    throw new Error(`${tool} is missing. On Debian: apt-get install nginx wrk nftables conntrack iproute2 util-linux`);
  }
}

import { mkdir, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { type Ca, kubeconfig } from '@trireme/pki';
import { freePorts } from '@trireme/programs';
import type { Workshop } from '../run/processes.ts';
import { makeCertificates } from '../store/certificates.ts';
import { type ApiCluster, type ApiMember, type Credentials, startApiCluster } from './api-cluster.ts';
import type { PeerPrograms } from './find-peer.ts';

/**
 * kube-apiservers, each on its own etcd, with addresses and certificates only. All other settings are defaults. `controlLoops` are
 * the paths of kube-controller-manager and kube-scheduler, which run on the first member.
 */
export async function startPeerMembers(
  workshop: Workshop,
  { etcd, apiserver }: PeerPrograms,
  memberCount = 3,
  controlLoops: readonly string[] = [],
): Promise<{ readonly cluster: ApiCluster; readonly ca: Ca }> {
  const directory = join(workshop.directory, 'peer');
  await mkdir(directory, { recursive: true });
  const { ca, caFile, client, members } = await makeCertificates(directory, memberCount, Date.now());
  const ports = await freePorts(memberCount * 3);
  const urlOf = (index: number): string => `https://127.0.0.1:${ports[index]}`;
  const initialCluster = members.map((_, index) => `m${index}=${urlOf(memberCount + index)}`).join(',');
  const clients = await planControlLoops(directory, urlOf(memberCount * 2), client, controlLoops);
  const plans = members.map(({ serving, peer }, index): ApiMember => {
    const storeFlags = {
      name: `m${index}`,
      'data-dir': join(directory, `etcd-${index}`),
      'listen-client-urls': urlOf(index),
      'advertise-client-urls': urlOf(index),
      'listen-peer-urls': urlOf(memberCount + index),
      'initial-advertise-peer-urls': urlOf(memberCount + index),
      'initial-cluster': initialCluster,
      'cert-file': serving.cert,
      'key-file': serving.key,
      'trusted-ca-file': caFile,
      'client-cert-auth': 'true',
      'peer-cert-file': peer.cert,
      'peer-key-file': peer.key,
      'peer-trusted-ca-file': caFile,
      'peer-client-cert-auth': 'true',
    };
    const port = ports[memberCount * 2 + index] ?? 0;
    const [signer = serving] = members.map((each) => each.serving);
    const apiFlags = {
      'etcd-servers': urlOf(index),
      'etcd-cafile': caFile,
      'etcd-certfile': serving.cert,
      'etcd-keyfile': serving.key,
      'secure-port': String(port),
      'bind-address': '127.0.0.1',
      'advertise-address': '127.0.0.1',
      'tls-cert-file': serving.cert,
      'tls-private-key-file': serving.key,
      'client-ca-file': caFile,
      'service-account-key-file': signer.cert,
      'service-account-signing-key-file': signer.key,
      'service-account-issuer': 'https://kubernetes.default.svc',
      'service-cluster-ip-range': '10.96.0.0/16',
      'authorization-mode': 'Node,RBAC',
      'enable-admission-plugins': 'NodeRestriction',
      'cert-dir': join(directory, `run-${index}`),
      // Three on one address replace each other's endpoints otherwise.
      'endpoint-reconciler-type': 'none',
    };
    return {
      name: `m${index}`,
      port,
      clients: index === 0 ? clients : [],
      processes: [
        { command: commandOf(etcd, storeFlags), logFile: join(directory, `etcd-${index}.log`) },
        { command: commandOf(apiserver, apiFlags), logFile: join(directory, `apiserver-${index}.log`) },
      ],
    };
  });
  return { ca, cluster: await startApiCluster(workshop, async () => client, plans) };
}

async function planControlLoops(directory: string, server: string, client: Credentials, programs: readonly string[]) {
  const file = join(directory, 'admin.kubeconfig');
  const credentials = { certificatePem: client.cert, privateKeyPem: client.key };
  await writeFile(file, kubeconfig({ clusterName: 'peer', userName: 'admin', server, caPem: client.ca, credentials }));
  // The default limits on requests would decide the result.
  const limits = { 'kube-api-qps': '5000', 'kube-api-burst': '5000' };
  return programs.map((program) => ({
    command: commandOf(program, { kubeconfig: file, 'leader-elect': 'false', 'secure-port': '0', ...limits }),
    logFile: join(directory, `${basename(program)}.log`),
  }));
}

function commandOf(program: string, flags: Readonly<Record<string, string>>) {
  return { program, args: Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`) };
}

import { X509Certificate } from 'node:crypto';
import { readContext } from '@trireme/adapter-credentials';
import {
  adminTransport,
  type Cluster,
  type ClusterChoice,
  type ClusterSpec,
  findCluster,
  freeDiskBytes,
  type Home,
  homeOf,
  type MemberSpec,
  presentNodes,
  processStatuses,
} from '@trireme/dev-cluster';
import { askMember } from './ask-member.ts';
import { askNodes } from './ask-nodes.ts';
import type { ClusterFacts, ClusterStatus, MemberStatus } from './cluster-status.ts';
import { collectMachines } from './collect-machines.ts';
import { judge } from './judge/judge.ts';
import { patientTimeoutMs } from './measure.ts';

/** Asks every member and node, reads the process tables, and judges. A part that does not answer is reported, not thrown. */
export async function collectStatus(choice: ClusterChoice): Promise<ClusterStatus> {
  const cluster = findCluster(choice);
  const found = await (cluster.by === 'up' ? collectUp(cluster.clusterName, cluster.spec) : collectMachines(cluster));
  const facts = { ...found, kubeconfig: kubeconfigOf(cluster) };
  return { ...facts, ...judge(facts, Date.now()) };
}

async function collectUp(name: string, spec: ClusterSpec): Promise<ClusterFacts> {
  const nodeNames = presentNodes(spec).map((node) => node.name);
  const home = homeOf(name);
  const [members, nodes] = await Promise.all([
    Promise.all(spec.members.map((member) => memberStatus(home, member))),
    askNodes(adminTransport(home, spec.port, patientTimeoutMs), nodeNames),
  ]);
  const freeBytes = freeDiskBytes(home.directory);
  return {
    name,
    runtime: spec.runtime,
    egress: spec.egress ?? 'on',
    ...(freeBytes === undefined ? {} : { freeDiskBytes: freeBytes }),
    server: `https://127.0.0.1:${spec.port}`,
    etcdClient: home.etcdClient,
    members,
    ...nodes,
    processes: processStatuses(home),
  };
}

async function memberStatus(home: Home, member: MemberSpec): Promise<MemberStatus> {
  const address = `127.0.0.1:${member.apiPort}`;
  const etcd = member.etcdPort ? { etcd: `https://127.0.0.1:${member.etcdPort}` } : {};
  const known = { ordinal: member.ordinal, name: member.name, address, ...etcd };
  return { ...known, ...(await askMember(adminTransport(home, member.apiPort, patientTimeoutMs))) };
}

function kubeconfigOf(cluster: Cluster): ClusterFacts['kubeconfig'] {
  const file = cluster.by === 'kubeconfig' ? cluster.kubeconfig : cluster.adminKubeconfig;
  try {
    const { cert } = readContext(file, cluster.clusterName).tls;
    return { file, expiresMs: cert ? Date.parse(new X509Certificate(cert).validTo) : undefined };
  } catch {
    return { file };
  }
}

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readKubeconfig } from '@trireme/adapter-credentials';
import { createHttpsTransport } from '@trireme/adapter-http';
import { dataDirectoryOf } from '@trireme/adapter-installation';
import { isRunning, readProcessTable } from '@trireme/adapter-supervisor';
import { parseAddress, pathsIn } from '@trireme/adapter-system';
import { adminTransport, type Cluster, homeOf, transportToMembers } from '@trireme/dev-cluster';
import { memberProcessTable, readMemberRecord } from '@trireme/membership/node';
import type { HttpTransport } from '@trireme/ports';
import { findMembers } from '@trireme/status';
import { timeoutMs } from './observe.ts';
import type { Address } from './port-facts.ts';

/** Where a member keeps its data and listens. */
export interface MemberPlace {
  readonly name: string;
  /** Absent for a member on another machine. */
  readonly directory?: string;
  /** An administrator's connection to this very member. */
  readonly api: HttpTransport;
  readonly apiAddress: Address;
  readonly peerAddress?: Address | undefined;
  readonly etcdAddress: Address | 'not served' | 'unknown';
}

export interface ClusterPlaces {
  readonly members: readonly MemberPlace[];
  readonly nodeDirectories: readonly string[];
}

export async function placesOf(cluster: Cluster): Promise<ClusterPlaces> {
  if (cluster.by === 'kubeconfig') {
    const { members } = await findMembers(cluster);
    const answering = members.toSorted((a, b) => Number(a.state !== 'ready') - Number(b.state !== 'ready'));
    const placeOf = ({ name, address }: (typeof members)[number]): MemberPlace => ({
      name,
      api: transportToMembers(cluster, [`https://${address}`]),
      apiAddress: parseAddress(/:\d+$/.test(address) ? address : `${address}:443`),
      etcdAddress: 'unknown',
    });
    return { members: answering.map(placeOf), nodeDirectories: [] };
  }
  if (cluster.by === 'hand') {
    const access = readKubeconfig(cluster.adminKubeconfig, cluster.clusterName);
    const { host, port } = new URL(access.server);
    const record = readMemberRecord(cluster.dataDir);
    const peer = record?.usesEtcd ? undefined : record?.peers.find(({ id }) => id === record.id);
    const member = {
      name: record?.name ?? cluster.clusterName,
      directory: cluster.dataDir,
      api: createHttpsTransport({ endpoints: [access.server], tls: access, connectTimeoutMs: timeoutMs }),
      apiAddress: parseAddress(port ? host : `${host}:443`),
      peerAddress: peer && parseAddress(new URL(peer.url).host),
      etcdAddress: record?.usesEtcd ? ('unknown' as const) : etcdAddressOf(cluster.dataDir),
    };
    return { members: [member], nodeDirectories: pathsIn(join(dataDirectoryOf('agent'), 'nodes')) };
  }
  const { spec } = cluster;
  const home = homeOf(cluster.clusterName);
  const local = (port: number): Address => ({ host: '127.0.0.1', port });
  return {
    members: spec.members.map(({ name, ordinal, apiPort, peerPort, etcdPort }) => ({
      name,
      directory: home.memberDirectory(ordinal),
      api: adminTransport(home, apiPort, timeoutMs),
      apiAddress: local(apiPort),
      peerAddress: local(peerPort),
      etcdAddress: etcdPort ? local(etcdPort) : 'not served',
    })),
    nodeDirectories: spec.nodes.map(({ name }) => home.nodeDirectory(name)),
  };
}

/** Only the arguments of a member that was started by hand tell whether it serves etcd's API. */
function etcdAddressOf(dataDir: string): MemberPlace['etcdAddress'] {
  const server = readProcessTable(memberProcessTable(dataDir))?.supervisor;
  if (!server || !isRunning(server)) return 'unknown';
  try {
    const [, address] = /--etcd-listen[=\0 ]([^\0 ]+)/.exec(readFileSync(`/proc/${server.pid}/cmdline`, 'utf8')) ?? [];
    return address === undefined ? 'not served' : parseAddress(address);
  } catch {
    return 'unknown';
  }
}

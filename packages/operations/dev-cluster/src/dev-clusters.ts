import { existsSync, readFileSync } from 'node:fs';
import { thisProgram } from '@trireme/adapter-supervisor';
import { readJsonFile } from '@trireme/adapter-system';
import { certificatesOf, type Keeper, type KeptClusters, type LocalhostPort } from '@trireme/target';
import { withClusterLock } from './cluster-lock.ts';
import type { ClusterSpec } from './cluster-spec.ts';
import { pinProgram, readPinnedProgram } from './daemon/pinned-programs.ts';
import { clusterNames, type Home, homeOf, requireSpec } from './home.ts';
import { listedKeepers } from './keeper-lock.ts';
import { processStatuses } from './process-statuses.ts';
import { requireStopped } from './stopped-cluster.ts';
import { replaceKeeper } from './up/start-keeper.ts';

const urlOf = (port: number): string => `https://127.0.0.1:${port}`;

/** The clusters of `up`, as the targets of commands. */
export const devClusters: KeptClusters = {
  names: clusterNames,
  read(name) {
    const spec = requireSpec(name);
    const home = homeOf(name);
    const members = spec.members.map(({ name: memberName, ordinal, apiPort, peerPort, etcdPort }) => ({
      name: memberName,
      ordinal,
      directory: home.memberDirectory(ordinal),
      process: `server-${ordinal}`,
      url: urlOf(apiPort),
      peerUrl: urlOf(peerPort),
      etcdUrl: etcdPort ? urlOf(etcdPort) : undefined,
    }));
    return {
      name,
      cas: existsSync(home.etcdClient.ca) ? certificatesOf(readFileSync(home.etcdClient.ca, 'utf8')) : [],
      urls: [urlOf(spec.port)],
      kubeconfig: home.adminKubeconfig,
      directory: home.directory,
      members,
      nodes: spec.nodes.map((node, index) => ({
        name: node.name,
        directory: home.nodeDirectory(node.name),
        process: `agent-${index + 1}`,
        isRemoved: node.removed,
      })),
      knownMembers: members.map((member) => ({ id: member.name, name: member.name, url: member.url })),
      egress: spec.egress ?? 'on',
      keeper: keeperOf(name, home, spec),
    };
  },
};

function keeperOf(clusterName: string, home: Home, spec: ClusterSpec): Keeper {
  const { runtime, podCidr, serviceCidr, clusterDomain, dnsAddress } = spec;
  const onWait = (text: string): void => void process.stderr.write(`${text}\n`);
  return {
    runtime,
    driver: spec.driver,
    kubeletPorts: () => new Map(Object.entries(readJsonFile<Record<string, number>>(home.kubeletPortsFile) ?? {})),
    localhostPorts: () => (listedKeepers(home).length > 0 && readJsonFile<LocalhostPort[]>(home.localhostFile)) || [],
    network: { podCidr, serviceCidr, clusterDomain, dnsAddress },
    hasEncryptionFile: spec.encryptionProviderConfig !== undefined,
    adminFiles: home.etcdClient,
    backupDirectory: spec.backup?.backupDir,
    processTable: home.daemonTable,
    log: home.daemonLog,
    processes: () => processStatuses(home),
    whileStopped: (command, work) =>
      withClusterLock({ clusterName, command, onWait }, () => {
        // The command that held the lock may have removed the cluster.
        requireSpec(clusterName);
        requireStopped(home, clusterName);
        return work();
      }),
    pinned: (name) => readPinnedProgram(home, name),
    pin: (name, program) => pinProgram(home, name, program),
    replace: () => replaceKeeper(thisProgram(), home, clusterName),
  };
}

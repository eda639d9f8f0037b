import { existsSync, readdirSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join as joinPath } from 'node:path';
import { standardPaths } from '@trireme/adapter-containerd';
import {
  type ConfigEntry,
  defaultConfigFile,
  hasRecordFile,
  readConfig,
  withChanges,
} from '@trireme/adapter-installation';
import { isMountPoint } from '@trireme/adapter-node-os';
import { createSystemTime, namesIn } from '@trireme/adapter-system';
import { persistentVolumesDirectory } from '@trireme/kubelet';
import type { FlagReader, SetupRequest } from '@trireme/machine';
import { planMachine } from '@trireme/machine/setup';
import { type AdoptedNode, adoptedNodeAt, adoptionPath, parseJoinToken } from '@trireme/membership';
import { join } from '@trireme/membership/host';
import { connectToMembers } from '@trireme/membership/node';
import { silentLogger } from '@trireme/ports';
import { formerPathAnnotation } from '@trireme/rules/volumes';
import { nodes, persistentvolumes, pods } from '@trireme/schema/resources';
import { contextTarget, withTransport } from '@trireme/target';
import { objectsOf } from '@trireme/what-if';
import { flagsOf } from '../derive-flags.ts';
import { formatFindings } from '../finding.ts';
import { readCluster } from '../host/read-cluster.ts';
import { type AdoptionPlan, planAdoption } from '../plan-adoption.ts';
import { checkMovable, type VolumeMove } from './move-files.ts';
import { readOldKeys } from './old-keys.ts';
import { pathsOf } from './old-runtime.ts';
import { findOldInstallation } from './old-service.ts';
import { type AdoptionRecord, refusal } from './record.ts';

type Share = AdoptedNode & { readonly podCidr: string; readonly plan?: AdoptionPlan };

const ownAddresses = (): readonly string[] =>
  Object.values(networkInterfaces()).flatMap((link) => link?.map(({ address }) => address) ?? []);

/** On the server: the plan for the cluster as it is now, and this machine's share. */
export async function readOldCluster(from: string, given: readonly ConfigEntry[]): Promise<Required<Share>> {
  const read = () =>
    withTransport(contextTarget([from]), (transport) => readCluster({ transport, time: createSystemTime() }));
  const plan = planAdoption(await read(), flagsOf(given));
  const obstacles = plan.findings.filter(({ effect }) => effect === 'obstacle');
  if (obstacles.length > 0) throw refusal(`the cluster cannot move yet.\n${formatFindings(obstacles)}`);
  const { objects } = plan;
  const share = adoptedNodeAt(ownAddresses(), {
    nodes: objectsOf(objects, nodes),
    pods: objectsOf(objects, pods),
    volumes: objectsOf(objects, persistentvolumes),
  });
  if (share) return { ...share, plan, podCidr: plan.flags['pod-cidr'] ?? '' };
  throw refusal(
    `this machine is no node of the cluster in ${from}. Run the command on its server, which must be a node`,
  );
}

/** On another machine: its share. With `isStopped`, the server then lets it have its Node. */
export function askForShare(
  { given, token = '' }: Pick<AdoptionRecord, 'given' | 'token'>,
  isStopped: boolean,
): Promise<Share> {
  const addresses = given.flatMap(({ key, value }) => (key === 'join' ? String(value).split(',') : []));
  if (addresses.length === 0 || parseJoinToken(token).role !== 'agent')
    throw refusal('a node needs --join and the token of an agent. Print the whole line on the server: ./trireme adopt');
  const deps = { time: createSystemTime(), logger: silentLogger, connect: connectToMembers };
  const body = { addresses: ownAddresses(), isStopped };
  return join(deps, { addresses, token, path: adoptionPath, body, timeoutMs: 60_000 });
}

/** Throws if a volume cannot move. */
export async function planVolumes({ node, volumes }: AdoptedNode, agentDir: string): Promise<readonly VolumeMove[]> {
  const rootDirectory = pathsOf({ nodeName: node.metadata.name, agentDir }).kubelet;
  const moves = volumes.map(({ metadata, spec: { claimRef } }) => ({
    claim: `${claimRef?.namespace}/${claimRef?.name}`,
    from: metadata.annotations?.[formerPathAnnotation]?.replace(/\/+$/, '') ?? '',
    to: joinPath(persistentVolumesDirectory({ rootDirectory }), metadata.name),
  }));
  for (const move of moves) await checkMovable(move);
  return moves;
}

/** Finds all that would stop the move of this machine, while the old cluster still runs. `from`: only on the server. */
export async function surveyMachine(
  flags: FlagReader,
  request: SetupRequest,
  from: string | undefined,
): Promise<AdoptionRecord> {
  const configBefore = readConfig(defaultConfigFile).entries;
  const chosen = withChanges(configBefore, request.given);
  const { token } = request;
  const share = await (from ? readOldCluster(from, chosen) : askForShare({ given: chosen, token }, false));
  const { node, podCidr } = share;
  const old = findOldInstallation(node);
  const entry = (key: string, value: ConfigEntry['value'] = ''): ConfigEntry => ({ section: 'shared', key, value });
  const ips = (type: string) =>
    node.status?.addresses?.flatMap((each) => (each.type === type ? each.address : [])).join();
  const derived = { ...share.plan?.flags, 'node-ip': ips('InternalIP'), 'node-external-ip': ips('ExternalIP') };
  const given = withChanges(
    Object.entries(derived).flatMap(([key, value]) => (value ? entry(key, value) : [])),
    [...(from ? [entry('tls-san', readOldKeys(old).hosts)] : []), ...chosen, entry('node-name', node.metadata.name)],
  );
  const { config } = planMachine(flags, { ...request, given });
  const [server, agent] = [flags.optionsOf('server', config), flags.optionsOf('agent', config)];
  const needed = [standardPaths.kubelet, ...(agent.podNetwork === 'off' ? [] : [standardPaths.cniConf])];
  const displaced = agent.nodePaths === 'own' ? [] : needed.filter((path) => namesIn(path).length > 0);
  for (const directory of [server.dataDir, agent.dataDir]) {
    const entries = existsSync(directory) ? readdirSync(directory, { recursive: true, withFileTypes: true }) : [];
    if (entries.some((each) => !each.isDirectory()) || hasRecordFile('server') || hasRecordFile('agent'))
      throw refusal('this machine has data of a Trireme cluster. Remove that first: ./trireme uninstall');
    const inside = [...old.directories, old.kubelet].find((each) => `${directory}/`.startsWith(`${each}/`));
    if (inside) throw refusal(`${inside} is deleted with ${old.name}. Give a --data-dir outside of it`);
  }
  for (const directory of [server.dataDir, agent.dataDir, ...displaced])
    if (await isMountPoint(directory)) throw refusal(`${directory} must be renamed, but is a mount point. Unmount it`);
  return {
    ...{ phase: 'moving', done: [], old, from, token, given, configBefore, podCidr, displaced },
    nodeName: node.metadata.name,
    serverDir: server.dataDir,
    agentDir: agent.dataDir,
    volumes: await planVolumes(share, agent.dataDir),
    pods: share.pods,
  };
}

import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, delimiter, join } from 'node:path';
import { openKubeconfig, readKubeconfig } from '@trireme/adapter-credentials';
import { commandOfUnit, dataDirectoryOf, readDataRecord, serviceFiles } from '@trireme/adapter-installation';
import { pathsIn } from '@trireme/adapter-system';
import { readNodeIdentity } from '@trireme/agent';
import { CodedError } from '@trireme/base';
import { memberKubeconfig, readMemberRecord } from '@trireme/membership/node';
import type { Found, Sources, TargetRequest } from './choose-target.ts';
import { defaultClusterName, type KeptClusters, type Target } from './target.ts';

const noParts = { members: [], nodes: [], knownMembers: [] };

const homeFile = (): string => join(homedir(), '.kube', 'config');

function filesOfKubectl(): readonly string[] {
  const listed = (process.env.KUBECONFIG ?? '').split(delimiter).filter(Boolean);
  return listed.length > 0 ? listed : [homeFile()];
}

/** Reads kubeconfigs and the directories of this machine. Runs no credential plugin, and connects to nothing. */
export function readSources({ dataDir, kubeconfig, context }: TargetRequest, clusters: KeptClusters): Sources {
  const inFiles = (files: readonly string[], name = context): Found => attempt(() => contextTarget(files, name));
  const names = attempt(() => clusters.names());
  const kept = new Map((names instanceof Error ? [] : names).map((name) => [name, attempt(() => clusters.read(name))]));
  const found = dataDir === undefined ? attempt(() => serverTarget(dataDirectoryOf('server'))) : serverTarget(dataDir);
  const server = found instanceof Error ? emptyTarget(dataDirectoryOf('server')) : found;
  // A directory that this user cannot read may hold a cluster, so it must not count as empty.
  const unreadable = [names, found].find((each) => each instanceof Error);
  if (unreadable && !kept.has(defaultClusterName)) kept.set(defaultClusterName, unreadable);
  const own = [...kept.values(), server].flatMap((each) => (each instanceof Error ? [] : [each]));
  return {
    flag: kubeconfig === undefined ? undefined : inFiles([kubeconfig]),
    variable: process.env.KUBECONFIG ? inFiles(filesOfKubectl()) : undefined,
    home: inFiles([homeFile()]),
    kept,
    server,
    lacksServerData: server.members.length === 0 && Boolean(unlessFailed(() => readDataRecord('server'))?.id),
    node: nodeTarget(dataDir),
    ownContexts: new Map(own.map((each) => [each.kubeconfig, inFiles([each.kubeconfig], context ?? each.name)])),
  };
}

/**
 * The readable clusters beside `chosen` that a user can switch to: those of this machine, and the contexts that kubectl knows.
 * `--kubeconfig` limits them to that file.
 */
export function otherTargets(request: TargetRequest, clusters: KeptClusters, chosen: Target): readonly Target[] {
  const { kubeconfig } = request;
  const files = kubeconfig === undefined ? filesOfKubectl() : [kubeconfig];
  const contexts = files.flatMap((file) => unlessFailed(() => openKubeconfig(file))?.config.contexts ?? []);
  const found = [
    ...(kubeconfig === undefined ? readSources({ ...request, context: undefined }, clusters).ownContexts.values() : []),
    ...contexts.map((each) => attempt(() => contextTarget(files, String(each.name)))),
  ].flatMap((each) => (each instanceof Error ? [] : [each]));
  const keyOf = (target: Target): string => `${target.login?.name ?? target.name} ${target.urls[0]}`;
  return [...Map.groupBy([chosen, ...found], keyOf).values()].flatMap((same) => same.slice(0, 1)).slice(1);
}

/** As in kubectl, the first file with a current context chooses it, and the first file that defines a context wins. */
export function contextTarget(files: readonly string[], wanted?: string): Target {
  const configs = files.flatMap((file) => openKubeconfig(file) ?? []);
  const name = wanted ?? configs.map(({ config }) => config['current-context']).find(Boolean);
  const found = configs.find(({ config }) => config.contexts?.some((each) => String(each.name) === String(name)));
  if (!found) {
    const why =
      configs.length === 0
        ? 'the file does not exist'
        : name === undefined
          ? 'it has no current context. Choose one with --context'
          : `its context "${name}" does not exist`;
    throw new CodedError('no-context', `read ${files.join(', ')}: ${why}`);
  }
  const login = found.context(name);
  const cas = certificatesOf(login.tls.ca);
  return { ...noParts, name: login.name, cas, urls: [login.url], kubeconfig: found.file, login };
}

/** The cluster of the server in `directory`. It has no members if the directory has none. */
export function serverTarget(directory: string): Target {
  const kubeconfig = memberKubeconfig(directory);
  const record = readMemberRecord(directory);
  if (!record) return emptyTarget(directory);
  const { id, name, clusterName, network, peers = [] } = record;
  const { server, ca } = unlessFailed(() => readKubeconfig(kubeconfig, clusterName)) ?? {};
  // The kubeconfig may name the virtual address, which no machine has while there is no majority.
  const loopback = server && network?.virtualAddress ? [likelyUrl(server, 'https://127.0.0.1')] : [];
  const peerUrl = record.usesEtcd ? undefined : peers.find((peer) => peer.id === id)?.url;
  return {
    name: clusterName,
    cas: certificatesOf(ca),
    urls: server ? [server, ...loopback] : [],
    kubeconfig,
    directory,
    members: [{ id, ordinal: 1, name, directory, url: server ?? '', peerUrl }],
    nodes: nodesIn(undefined)
      .filter(({ identity }) => identity?.clusterName === clusterName)
      .map(({ node }) => node),
    // The record has the members at the time of the join, without their names.
    knownMembers: (server ? peers : []).map((peer) => ({
      id: peer.id,
      name: peer.id === id ? name : new URL(peer.url).hostname,
      url: likelyUrl(server ?? '', peer.url),
    })),
    egress: network?.egress ?? 'on',
  };
}

function emptyTarget(directory: string): Target {
  return {
    ...noParts,
    name: defaultClusterName,
    cas: [],
    urls: [],
    kubeconfig: memberKubeconfig(directory),
    directory,
  };
}

/** Only live members publish the address of their API. The others most likely have the port of `server`. */
export function likelyUrl(server: string, peerUrl: string): string {
  return `https://${new URL(peerUrl).hostname}:${new URL(server).port || 443}`;
}

/** The certificates in a PEM text, in a form that can be compared. */
export function certificatesOf(pem = ''): readonly string[] {
  return [...pem.matchAll(/-BEGIN CERTIFICATE-+([^-]+)/g)].map(([, base64 = '']) => base64.replaceAll(/\s/g, ''));
}

/** A machine with only a node has no administrator's credentials. A node that has not joined yet still has logs. */
function nodeTarget(dataDir: string | undefined): Target | undefined {
  const all = nodesIn(dataDir);
  const { node, identity } = all.find((each) => each.identity) ?? all[0] ?? {};
  if (!node) return undefined;
  const { clusterName: name = defaultClusterName, endpoints: urls = [], caPem } = identity ?? {};
  return {
    ...noParts,
    name,
    cas: certificatesOf(caPem),
    urls,
    kubeconfig: '',
    directory: node.directory,
    nodes: [node],
  };
}

function nodesIn(dataDir: string | undefined) {
  return (unlessFailed(() => pathsIn(join(dataDir ?? agentDirectory(), 'nodes'))) ?? []).map((directory) => {
    const identity = unlessFailed(() => readNodeIdentity(directory));
    return { node: { name: identity?.nodeName ?? basename(directory), directory }, identity };
  });
}

function agentDirectory(): string {
  const { unit } = serviceFiles('agent');
  const words = process.getuid?.() === 0 && existsSync(unit) ? commandOfUnit(readFileSync(unit, 'utf8')) : [];
  const at = words.lastIndexOf('--data-dir');
  return (at < 0 ? undefined : words[at + 1]) ?? dataDirectoryOf('agent');
}

function attempt<T>(read: () => T): T | Error {
  try {
    return read();
  } catch (error) {
    return error as Error;
  }
}

function unlessFailed<T>(read: () => T): T | undefined {
  const result = attempt(read);
  return result instanceof Error ? undefined : result;
}

import { join, parse } from 'node:path';
import { splitRanges } from '@trireme/base';
import { type OptionsOf, pickOptions, type SectionName, type SectionOptions, settingsOf } from '@trireme/settings';
import type { Engine } from './containers/engine.ts';

/** The sections of settings that cluster.json has in an object of their own. Earlier releases read them there after a rollback. */
export const nestedSections = ['admission', 'access', 'audit', 'backup'] as const;
type Nested = (typeof nestedSections)[number];
type NestedSettings = { readonly [Section in Nested]?: SectionOptions<Section> };

/**
 * The settings that `up` chose when it created a cluster on this machine. Kept in cluster.json, so that all later commands and
 * restarts use the same.
 */
export interface ClusterSpec extends NestedSettings, Omit<OptionsOf<'up'>, keyof SectionOptions<'up' | Nested>> {
  readonly formatVersion: 1;
  readonly name: string;
  readonly runtime: 'containerd' | 'simulated';
  /** The engine whose containers are the nodes. Absent: they are processes of this machine. */
  readonly driver?: Engine['program'];
  /** Present with `driver`, and for a cluster that has had a registry. */
  readonly engine?: ClusterEngine;
  readonly mount?: readonly string[];
  readonly registry?: boolean;
  readonly registryPort?: number;
  /** The port of the API for clients. Every ready member listens on it. */
  readonly port: number;
  /**
   * The address at which nodes reach every member, and for which its certificate is valid: '127.0.0.1', or the host's address on
   * the node network. With `driver`, each node has this address, and passes its connections to the host.
   */
  readonly controlPlaneHost: string;
  /** The address that Service kubernetes forwards to. Absent: `controlPlaneHost`. */
  readonly advertisedHost?: string;
  readonly members: readonly MemberSpec[];
  readonly nodes: readonly NodeSpec[];
  /** One range, or one of each IP family with a comma between them. The first is the primary. */
  readonly podCidr: string;
  /** As `podCidr`. */
  readonly serviceCidr: string;
  readonly dnsAddress: string;
  readonly clusterDomain: string;
  /** The setting `pointInTimeRetention`. */
  readonly historyRetentionMs?: number;
  /** The ranges of the node network, IPv4 first. Absent with the simulated runtime. */
  readonly nodeCidr?: string;
  /** The port of the proxy through which nodes pull images. Absent with the simulated runtime. */
  readonly pullProxyPort?: number;
}

export interface ClusterEngine extends Engine {
  /** In the names and labels of all that the cluster has in the engine. */
  readonly id: string;
  /** These are found at each start of a cluster with `driver`. */
  readonly nodeImage?: string;
  readonly hasModules?: boolean;
  readonly clockLagMs?: number;
}

/** The address of this machine at which it serves the nodes. */
export function servingHost({ driver, controlPlaneHost }: ClusterSpec): string {
  return driver ? '127.0.0.1' : controlPlaneHost;
}

export type ClusterPorts = Pick<ClusterSpec, 'port' | 'members' | 'pullProxyPort'>;

/** The ports of the servers and the keeper. */
export function listeningPorts({ port, members, pullProxyPort }: ClusterPorts): readonly number[] {
  const ofMembers = members.flatMap(({ apiPort, peerPort, etcdPort }) => [apiPort, peerPort, etcdPort]);
  return [port, ...ofMembers, pullProxyPort].filter((each) => each !== undefined);
}

export type GivenSettings = SectionOptions<Exclude<SectionName, 'up'>, 'up'>;

/** The settings that `up` was given, for its servers and agents. */
export function givenSettings(spec: ClusterSpec): GivenSettings {
  const nested = nestedSections.map((section) => spec[section]);
  const retention = spec.historyRetentionMs && { pointInTimeRetention: spec.historyRetentionMs };
  return Object.assign(pickOptions(spec, changeableByUp), ...nested, retention);
}

/** All settings of `up` but those that shape a new cluster. */
export const changeableByUp = settingsOf('up').filter(({ section }) => section !== 'up');

/** The nodes that were not removed. */
export function presentNodes({ nodes }: Pick<ClusterSpec, 'nodes'>): readonly NodeSpec[] {
  return nodes.filter(({ removed }) => !removed);
}

/** The address ranges that exist only inside the cluster. */
export function clusterRanges({ podCidr, serviceCidr, nodeCidr }: ClusterSpec): readonly string[] {
  return [podCidr, serviceCidr, nodeCidr ?? ''].flatMap(splitRanges);
}

export interface MemberSpec {
  /** 1, 2, 3, ...: the value of `logs --member`. */
  readonly ordinal: number;
  readonly name: string;
  readonly apiPort: number;
  readonly peerPort: number;
  /** The port of etcd's v3 API. Absent in clusters of older versions, which do not serve it. */
  readonly etcdPort?: number;
}

export interface NodeSpec {
  readonly name: string;
  /** The node's addresses on the node network, one of each family of its pods; 127.0.0.1 with the simulated runtime. */
  readonly address: string;
  /** The node's network namespace; absent with the simulated runtime, and with `driver`. */
  readonly namespace?: string;
  /** 0: the kubelet takes a free port. */
  readonly kubeletPort: number;
  /** The ranges of the node's pods. This machine already has routes for them. */
  readonly podCidr?: string;
  /** True after `node remove`. The entry stays, because the network of all nodes is removed together. */
  readonly removed?: boolean;
}

/**
 * Ports of a cluster on one machine: the shared port, then for each member one for the API, one for etcd's API and one for peers.
 */
export function portsOf(port: number, members: number): readonly MemberSpec[] {
  return Array.from({ length: members }, (_, index) => ({
    ordinal: index + 1,
    name: `m${index + 1}`,
    apiPort: port + 1 + index,
    peerPort: port + 21 + index,
    etcdPort: port + 11 + index,
  }));
}

/**
 * The log that `up` was given for a member; undefined if there is none. Members must not write to the same file, so its name
 * gets their number.
 */
export function givenAuditLog({ audit, members }: ClusterSpec, { ordinal }: MemberSpec): string | undefined {
  const path = audit?.auditLogPath;
  if (!path || path === '-' || members.length === 1) return path;
  const { dir, name, ext } = parse(path);
  return join(dir, `${name}-${ordinal}${ext}`);
}

import { join } from 'node:path';
import { type ProcessSpec, type ProgramCommand, serverArgs } from '@trireme/adapter-supervisor';
import { mountNamespaceVariable } from '@trireme/agent';
import { hostPort } from '@trireme/base';
import {
  dnsUpstreamVariable,
  egressVariable,
  kubeletPortsVariable,
  machineLoopbackVariable,
  pullProxyVariable,
} from '@trireme/membership';
import { readNextStart } from '@trireme/membership/node';
import { flagsFor } from '@trireme/settings';
import {
  type ClusterSpec,
  clusterRanges,
  givenAuditLog,
  givenSettings,
  type MemberSpec,
  type NodeSpec,
  servingHost,
} from '../cluster-spec.ts';
import type { Home } from '../home.ts';
import { dnsRelayOf } from './dns-relay.ts';
import type { TokenFiles } from './machine-tokens.ts';
import { readPinnedProgram } from './pinned-programs.ts';
import { pullProxyUrl } from './pull-proxy.ts';

/** Secrets that only the cluster's own processes get. */
export interface ClusterCredentials {
  readonly tokenFiles: TokenFiles;
  readonly pullProxyPassword: string;
}

export type LaunchAgent = (node: NodeSpec, credentials: ClusterCredentials) => Omit<ProcessSpec, 'name' | 'logFile'>;

/**
 * The processes of a cluster on one machine: one `server` for each member and one `agent` for each node, with the same flags as
 * on separate machines.
 */
export function processSpecs(
  self: ProgramCommand,
  home: Home,
  spec: ClusterSpec,
  credentials: ClusterCredentials,
  launchAgent?: LaunchAgent,
): ProcessSpec[] {
  const founder = founderOf(home, spec);
  return [
    ...spec.members.map((member) =>
      serverSpec(self, home, spec, member, member === founder ? undefined : credentials.tokenFiles.server),
    ),
    ...spec.nodes.flatMap((node, index) => {
      if (node.removed) return [];
      const name = `agent-${index + 1}`;
      const launch = launchAgent?.(node, credentials) ?? launchHere(self, home, spec, node, name, credentials);
      return [{ name, ...launch, logFile: join(home.logs, `${name}.log`) }];
    }),
  ];
}

/**
 * The member that `up` has prepared to create the cluster, until it has done so. All others get the flags to join. They need them
 * only if they lose data, but that can happen after the command line was computed.
 */
function founderOf(home: Home, spec: ClusterSpec): MemberSpec | undefined {
  return spec.members.find(({ ordinal }) => readNextStart(home.memberDirectory(ordinal))?.type === 'found');
}

/** The command line of a member. Without a file with a token, the member creates a new cluster. */
function serverSpec(
  self: ProgramCommand,
  home: Home,
  spec: ClusterSpec,
  member: MemberSpec,
  tokenFile: string | undefined,
): ProcessSpec {
  const advertised = spec.advertisedHost ?? spec.controlPlaneHost;
  const hosts = [...new Set(['127.0.0.1', servingHost(spec), spec.advertisedHost ?? servingHost(spec)])];
  const name = `server-${member.ordinal}`;
  const flags = [
    ...flagsFor('server', {
      dataDir: home.memberDirectory(member.ordinal),
      // All members get their settings from the spec, which changes only while they are stopped.
      changeSetting: ['all'],
      name: member.name,
      clusterName: spec.name,
      listen: [`127.0.0.1:${member.apiPort}`],
      sharedListen: hosts.map((host) => hostPort(host, spec.port)),
      peerListen: `127.0.0.1:${member.peerPort}`,
      etcdListen: member.etcdPort ? `127.0.0.1:${member.etcdPort}` : undefined,
      advertiseAddress: advertised,
      podCidr: spec.podCidr,
      serviceCidr: spec.serviceCidr,
      clusterDomain: spec.clusterDomain,
      ...givenSettings(spec),
      // The nodes get it, because `up` can change it and a cluster's record cannot.
      egress: undefined,
      auditLogPath: givenAuditLog(spec, member),
      ...(tokenFile && { join: [`127.0.0.1:${spec.port}`], tokenFile }),
    }),
    '--no-config',
  ];
  const pinned = readPinnedProgram(home, name);
  const [command = '', ...args] = pinned ? [...pinned.command, 'server'] : [self.node, ...serverArgs(self)];
  return {
    name,
    command,
    args: [...args, ...(pinned?.flags ?? flags)],
    env: { ...(spec.driver && { [kubeletPortsVariable]: home.kubeletPortsFile }), ...pinned?.env },
    logFile: join(home.logs, `${name}.log`),
  };
}

/** `paths` are as the agent sees them. */
export function agentFlags(
  spec: ClusterSpec,
  node: NodeSpec,
  paths: { readonly dataDir: string; readonly tokenFile: string; readonly logDir?: string | undefined },
): readonly string[] {
  return [
    ...flagsFor('agent', {
      ...paths,
      nodeName: node.name,
      nodeIp: node.address,
      // These nodes share a bridge, so their pods need no room for a tunnel. Podman's bridge masquerades packets to pods, though.
      nodeRoutes: spec.driver === 'podman' ? 'vxlan' : 'direct',
      kubeletPort: node.kubeletPort,
      join: [`${spec.controlPlaneHost}:${spec.port}`],
      runtime: spec.runtime,
      podCidr: node.podCidr || undefined,
      ...givenSettings(spec),
    }),
    // The disk of a laptop is often nearly full without harm, and images that were loaded by hand cannot be pulled again.
    ...['--eviction-hard', 'memory.available<100Mi', '--image-gc-high-threshold', '100', '--no-config'],
  ];
}

export function agentEnvironment(spec: ClusterSpec, pullProxyPassword: string): Readonly<Record<string, string>> {
  return { ...egressOf(spec), ...pullProxyOf(spec, pullProxyPassword) };
}

function launchHere(
  self: ProgramCommand,
  home: Home,
  spec: ClusterSpec,
  node: NodeSpec,
  name: string,
  { tokenFiles, pullProxyPassword }: ClusterCredentials,
): ReturnType<LaunchAgent> {
  // Nodes on one machine have separate logs. A single node writes to /var/log, where log collectors look.
  const logDir = spec.nodes.length > 1 ? join(home.directory, 'nodes', node.name, 'pod-logs') : undefined;
  const flags = agentFlags(spec, node, { dataDir: home.directory, logDir, tokenFile: tokenFiles.agent });
  const pinned = readPinnedProgram(home, name);
  const words = [...(pinned?.command ?? [self.node, ...self.args]), 'agent', ...(pinned?.flags ?? flags)];
  const inNamespace = ['nsenter', `--net=/var/run/netns/${node.namespace}`, ...withHostName(node.name), ...words];
  const [command = '', ...rest] = node.namespace ? inNamespace : words;
  return {
    command,
    args: rest,
    env: {
      ...(node.namespace && { [mountNamespaceVariable]: 'wanted' }),
      ...agentEnvironment(spec, pullProxyPassword),
      ...pinned?.env,
    },
  };
}

/**
 * The start of a command line that runs the rest with its own host name, under the same pid. containerd inherits the name, and
 * gives it to pods with the host's network.
 */
function withHostName(name: string): readonly string[] {
  const script = '{ printf %s "$0" >/proc/sys/kernel/hostname; } 2>/dev/null || hostname "$0"; exec "$@"';
  return ['unshare', '--uts', 'sh', '-c', script, name];
}

/** Environment variables for the node's proxy process. */
function egressOf(spec: ClusterSpec): Readonly<Record<string, string>> {
  const relay = dnsRelayOf(spec);
  return {
    [egressVariable]: spec.egress ?? 'on',
    ...(relay ? { [dnsUpstreamVariable]: `${relay.host}:${relay.port}` } : {}),
  };
}

/** Environment variables for image pulls by the node's containerd. Connections within the cluster do not use the proxy. */
function pullProxyOf(spec: ClusterSpec, password: string): Readonly<Record<string, string>> {
  if (!spec.pullProxyPort) return {};
  return {
    [pullProxyVariable]: pullProxyUrl(spec.controlPlaneHost, spec.pullProxyPort, password),
    [machineLoopbackVariable]: 'on',
    NO_PROXY: ['localhost', '127.0.0.0/8', ...clusterRanges(spec)].join(','),
  };
}

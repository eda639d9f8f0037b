import { cidrAddressAt, invariant, parseCidr } from '@trireme/base';
import type { ClusterEngine, ClusterSpec, NodeSpec } from '../cluster-spec.ts';
import type { Engine } from './engine.ts';
import { registryPortInside } from './recipes.ts';

// The arguments for all that a cluster has in its engine. They follow from the spec alone.

export interface Container {
  /** Also the name of its volume, if it has one. */
  readonly name: string;
  /** For `run`. */
  readonly args: readonly string[];
}

type Role = 'node' | 'registry' | 'port';

export function engineOf({ engine }: ClusterSpec): ClusterEngine {
  invariant(engine, 'a cluster with containers has an engine');
  return engine;
}

/** `part`: the name of a node, 'registry' or 'network'. The id keeps apart the clusters of two users who share an engine. */
export function nameInEngine(spec: ClusterSpec, part: string): string {
  return `${spec.name}-${engineOf(spec).id}-${part}`;
}

export function labelArgs(spec: ClusterSpec): readonly string[] {
  return ['--label', `dev.trireme.cluster=${spec.name}`, '--label', `dev.trireme.id=${engineOf(spec).id}`];
}

export function filterArgs(spec: ClusterSpec, role?: Role): readonly string[] {
  const labels = [`id=${engineOf(spec).id}`, ...(role ? [`role=${role}`] : [])];
  return labels.flatMap((label) => ['--filter', `label=dev.trireme.${label}`]);
}

/** Nodes have the addresses from 2 on. The engine chooses among the 64 from `chosen` on. */
const places = { gateway: 1, chosen: 64, registry: 253, servers: 254 };

export function addressOf({ nodeCidr = '' }: Pick<ClusterSpec, 'nodeCidr'>, place: keyof typeof places): string {
  return cidrAddressAt(parseCidr(nodeCidr), places[place]);
}

export function networkArgs(spec: ClusterSpec, mtu: string | undefined): readonly string[] {
  return [
    ...['--subnet', spec.nodeCidr ?? '', '--gateway', addressOf(spec, 'gateway')],
    ...['--ip-range', `${addressOf(spec, 'chosen')}/26`, ...(mtu ? ['--opt', `${mtuOption}=${mtu}`] : [])],
    ...[...labelArgs(spec), nameInEngine(spec, 'network')],
  ];
}

export const mtuOption = 'com.docker.network.driver.mtu';

/** The rights of a node. With a cgroup namespace, its pods count as part of its container, and end with it. */
export function nodeRights({ program }: Engine): readonly string[] {
  // Docker can map the users of all containers, but not of privileged ones. Podman limits a container to 2048 threads.
  return ['--privileged', '--cgroupns=private', program === 'docker' ? '--userns=host' : '--pids-limit=-1'];
}

/** The directories of this machine that nodes see under the same path. */
export function mountsOf({ mount = [], containerdConfigDir }: Pick<ClusterSpec, 'mount' | 'containerdConfigDir'>) {
  return [...new Set([...mount, ...(containerdConfigDir ? [containerdConfigDir] : [])])];
}

/** Unlike `--volume`, this fails for a directory that the engine's machine lacks. The value is a line of CSV. */
export function bindArgs(path: string, ...options: readonly string[]): readonly string[] {
  const quoted = (field: string): string => (/[",]/.test(field) ? `"${field.replaceAll('"', '""')}"` : field);
  return ['--mount', ['type=bind', `source=${path}`, `target=${path}`, ...options].map(quoted).join()];
}

export const modulesArgs = bindArgs('/lib/modules', 'readonly');

function container(spec: ClusterSpec, role: Role, part: string, args: readonly string[]): Container {
  const name = nameInEngine(spec, part);
  const network = spec.driver ? ['--network', nameInEngine(spec, 'network')] : [];
  const labels = [...labelArgs(spec), '--label', `dev.trireme.role=${role}`];
  return { name, args: ['--detach', '--pull=never', '--name', name, ...labels, ...network, ...args] };
}

export function nodeContainer(spec: ClusterSpec, { name, address }: NodeSpec): Container {
  const { program, nodeImage = '', hasModules } = engineOf(spec);
  return container(spec, 'node', name, [
    ...[...nodeRights(engineOf(spec)), '--hostname', name, '--ip', address],
    // Egress off removes the gateway and the resolver, and only a new container has them again.
    ...['--label', `dev.trireme.egress=${spec.egress ?? 'on'}`],
    // containerd cannot put overlays on the overlay of a container. Podman's defaults would break programs in pods.
    ...['--volume', `${nameInEngine(spec, name)}:/var${program === 'podman' ? ':suid,exec,dev' : ''}`],
    ...['--tmpfs', '/run:exec,suid,dev,mode=755', ...(hasModules ? modulesArgs : [])],
    ...mountsOf(spec).flatMap((path) => bindArgs(path)),
    nodeImage,
  ]);
}

/** The engine itself pushes images, so the registry must be on the loopback of the engine's machine. */
export function registryContainer(spec: ClusterSpec, image: string): Container {
  return container(spec, 'registry', 'registry', [
    ...(spec.driver ? ['--ip', addressOf(spec, 'registry')] : []),
    ...['--publish', `127.0.0.1:${spec.registryPort}:${registryPortInside}`],
    ...['--volume', `${nameInEngine(spec, 'registry')}:/var/lib/registry`, image],
  ]);
}

/** Leads a port that only root may open to the same port of `host`. */
export function portContainer(spec: ClusterSpec, host: string, port: number): Container {
  return container(spec, 'port', `port-${port}`, [
    ...['--publish', `127.0.0.1:${port}:8000`, '--user', '65534', '--cap-drop=ALL', engineOf(spec).nodeImage ?? ''],
    ...['socat', '-t', '60', 'TCP4-LISTEN:8000,fork,reuseaddr,nodelay,backlog=512', `TCP4:${host}:${port},nodelay`],
  ]);
}

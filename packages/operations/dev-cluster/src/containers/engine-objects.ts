import { hash } from 'node:crypto';
import { messageOf } from '@trireme/base';
import type { ClusterSpec } from '../cluster-spec.ts';
import { type Container, engineOf, filterArgs, labelArgs, mtuOption, networkArgs } from './container-plan.ts';
import { askEngine, type Engine, listInEngine } from './engine.ts';

/** Docker's fields, and Podman's in lower case. */
interface Network {
  readonly Name?: string;
  readonly Options?: Readonly<Record<string, string>> | null;
  readonly IPAM?: { readonly Config?: readonly { readonly Subnet?: string }[] | null };
  readonly subnets?: readonly { readonly subnet: string }[];
}

async function readNetworks(engine: Engine): Promise<readonly Network[]> {
  const ids = await listInEngine(engine, ['network', 'ls', '--quiet']);
  return ids.length > 0 ? JSON.parse(await askEngine(engine, ['network', 'inspect', ...ids])) : [];
}

export async function engineRanges(engine: Engine): Promise<readonly string[]> {
  return (await readNetworks(engine)).flatMap(({ IPAM, subnets = [] }) => [
    ...(IPAM?.Config ?? []).flatMap(({ Subnet }) => Subnet ?? []),
    ...subnets.map(({ subnet }) => subnet),
  ]);
}

/** The names of the cluster's objects of one kind. `filters`: further arguments. */
export function listOwn(spec: ClusterSpec, kind: 'container' | 'volume' | 'network', filters = filterArgs(spec)) {
  const format = kind === 'container' ? ['--all', '--format', '{{.Names}}'] : ['--format', '{{.Name}}'];
  return listInEngine(engineOf(spec), [kind, 'ls', ...format, ...filters]);
}

export async function ensureNetwork(spec: ClusterSpec): Promise<void> {
  if ((await listOwn(spec, 'network')).length > 0) return;
  const engine = engineOf(spec);
  // Docker gives its setting `mtu` only to its default network.
  const mtu = (await readNetworks(engine)).find(({ Name }) => Name === 'bridge')?.Options?.[mtuOption];
  await askEngine(engine, ['network', 'create', ...networkArgs(spec, mtu)]);
}

/** Starts a container with its volume. One that was created with other arguments is replaced. */
export async function ensureContainer(spec: ClusterSpec, { name, args }: Container): Promise<void> {
  const engine = engineOf(spec);
  const revision = `dev.trireme.revision=${hash('sha256', args.join('\0')).slice(0, 16)}`;
  const [containers, volumes] = await Promise.all([listOwn(spec, 'container'), listOwn(spec, 'volume')]);
  if (containers.includes(name)) {
    const same = await listOwn(spec, 'container', ['--filter', `label=${revision}`, '--filter', 'status=running']);
    if (same.length > 0) return;
    await removeContainers(engine, [name]);
  }
  if (!volumes.includes(name)) await askEngine(engine, ['volume', 'create', ...labelArgs(spec), name]);
  await askEngine(engine, ['run', '--label', revision, ...args]);
}

export async function removeContainers(engine: Engine, names: readonly string[]): Promise<void> {
  if (names.length > 0) await askEngine(engine, ['rm', '--force', ...names]);
}

/** Removes the cluster's containers, and with `purge` its volumes and its network. Returns a message if that fails. */
export async function removeFromEngine(spec: ClusterSpec, purge: boolean): Promise<readonly string[]> {
  const { engine } = spec;
  if (!engine) return [];
  try {
    await removeContainers(engine, await listOwn(spec, 'container'));
    for (const kind of purge ? (['volume', 'network'] as const) : []) {
      const names = await listOwn(spec, kind);
      if (names.length > 0) await askEngine(engine, [kind, 'rm', ...names]);
    }
    return [];
  } catch (error) {
    const objects = purge ? 'containers, volumes and network' : 'containers';
    return [`remove the ${objects} with the label dev.trireme.id=${engine.id}: ${messageOf(error)}`];
  }
}

import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { CodedError, getOwn, messageOf } from '@trireme/base';
import { parse } from 'smol-toml';

export type TomlTable = Readonly<Record<string, unknown>>;

/** A user's file with settings for containerd. Integers are bigints, so that they stay apart from floats. */
export interface ConfigAddition {
  readonly file: string;
  readonly settings: TomlTable;
}

/** The files *.toml of a directory, by name. Throws 'bad-containerd-config'. */
export async function readConfigAdditions(directory: string): Promise<readonly ConfigAddition[]> {
  const names = await readdir(directory).catch((error) => refuse(directory, messageOf(error)));
  const files = names.filter((name) => /^[^.].*\.toml$/.test(name)).sort();
  return await Promise.all(files.map((name) => readAddition(join(directory, name))));
}

async function readAddition(file: string): Promise<ConfigAddition> {
  try {
    return { file, settings: parse(await readFile(file, 'utf8'), { integersAsBigInt: true }) };
  } catch (error) {
    return refuse(file, messageOf(error).trimEnd());
  }
}

/** The agent finds containerd and its containers by these settings, and gives the kubelet's cgroups to it. */
const fixedSettings = [['root'], ['state'], ['grpc', 'address']];

/**
 * Merges the additions into `base`, key by key. containerd's own `imports` would replace the whole table of a plugin in 1.x.
 * Throws 'bad-containerd-config' for a setting that would break the node, or that this containerd would ignore.
 */
export function withAdditions(base: TomlTable, additions: readonly ConfigAddition[]): TomlTable {
  return additions.reduce((config, { file, settings }) => {
    const problem = problemOf(base, settings);
    return problem ? refuse(file, problem) : merge(config, { ...settings, version: base.version });
  }, base);
}

function problemOf(base: TomlTable, settings: TomlTable): string | undefined {
  const fixed = fixedSettings.find((path) => valueAt(settings, path) !== undefined);
  if (fixed) return `the node sets ${fixed.join('.')} itself. Remove it`;
  if (settings.imports !== undefined) return 'imports are not followed. Put those files into this directory';
  if (hasSystemdCgroup(settings)) return 'the node manages cgroups itself. Remove SystemdCgroup = true';
  const plugins = (settings.plugins ?? {}) as TomlTable;
  const names = Object.keys(plugins);
  const short = names.find((name) => !name.startsWith('io.containerd.'));
  if (short) return `plugins.${short} is no full name of a plugin, such as plugins."io.containerd.grpc.v1.cri"`;
  if (base.version === 2n) {
    const modern = names.find((name) => name.startsWith('io.containerd.cri.v1.'));
    return modern && `containerd 1.x has these settings in plugins."io.containerd.grpc.v1.cri", not in "${modern}"`;
  }
  const moved = Object.keys(plugins['io.containerd.grpc.v1.cri'] ?? {}).find((key) => !/stream|tcp_service/.test(key));
  return (
    moved &&
    `containerd 2.x has '${moved}' in plugins."io.containerd.cri.v1.runtime" or "io.containerd.cri.v1.images", not in "io.containerd.grpc.v1.cri"`
  );
}

function hasSystemdCgroup(value: unknown): boolean {
  return isTable(value) && (value.SystemdCgroup === true || Object.values(value).some(hasSystemdCgroup));
}

function merge(base: TomlTable, addition: TomlTable): TomlTable {
  const changed = Object.entries(addition).map(([key, value]) => {
    const old = getOwn(base, key);
    return [key, isTable(old) && isTable(value) ? merge(old, value) : value];
  });
  return { ...base, ...Object.fromEntries(changed) };
}

function valueAt(table: TomlTable, path: readonly string[]): unknown {
  return path.reduce((value: unknown, key) => (isTable(value) ? value[key] : undefined), table);
}

function isTable(value: unknown): value is TomlTable {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Date);
}

function refuse(path: string, problem: string): never {
  throw new CodedError('bad-containerd-config', `add ${path} to containerd's configuration: ${problem}`);
}

import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { defaultConfigFile } from '@trireme/adapter-installation';
import { isDirectory } from '@trireme/adapter-system';
import { readUserConfiguration } from '@trireme/adapter-terminal';
import { CodedError } from '@trireme/base';
import { defaults, type WrittenValue, writeOptions } from '@trireme/settings';
import { filesBelow } from '../controllers/manifest-directory.ts';
import type { ServerOptions } from '../server-options.ts';

/** What a member needs beside its store and the cluster's secrets to run as it does now. */
export interface MemberSettings {
  /** By the name of the flag. Without those that describe the machine, and those that the cluster keeps itself. */
  readonly flags: Readonly<Record<string, WrittenValue>>;
  /** The files that the flags name, and those that these files name. */
  readonly files: readonly SettingsFile[];
  /** The path of the machine's configuration file, which is among `files`. */
  readonly configFile?: string | undefined;
  /** The endpoints of KMS plugins. Their keys are in no backup. */
  readonly keyServices: readonly string[];
}

export interface SettingsFile {
  /** Absolute. */
  readonly path: string;
  readonly base64: string;
}

/** The fields by which Kubernetes' configuration files and kubeconfigs name other files. */
const fileField = /^(path|kubeconfig|certificate-authority|client-certificate|client-key|.+File)$/;

/** `config`: the option --config; false for --no-config. */
type GivenOptions = Partial<ServerOptions> & { readonly config?: string | false };

export function readMemberSettings(options: GivenOptions): MemberSettings {
  const { config = defaultConfigFile, manifestsDir } = options;
  const kept = writeOptions('server', options).filter(
    ({ setting, value }) => setting.backup === 'always' && value !== defaults.manifestsDir,
  );
  const found = new Map<string, string>();
  for (const { setting, value } of kept) if (setting.isPath && isAbsolute(`${value}`)) addFile(found, `${value}`);
  const configFile = config && existsSync(config) ? resolve(config) : undefined;
  if (configFile) addFile(found, configFile);
  if (manifestsDir && isDirectory(manifestsDir))
    for (const [name, stamp] of filesBelow(manifestsDir)) if (stamp) addFile(found, join(manifestsDir, name), false);
  const encryptionFile = options.encryptionProviderConfig;
  if (encryptionFile !== undefined && !found.has(encryptionFile))
    throw new CodedError(
      'no-key',
      `read ${encryptionFile}: the file is gone, and a backup without its keys cannot be read. Put it back`,
    );
  return {
    flags: Object.fromEntries(kept.map(({ key, value }) => [key, value])),
    files: [...found].map(([path, base64]) => ({ path, base64 })),
    configFile,
    keyServices: encryptionFile === undefined ? [] : textsIn(documentOf(encryptionFile), /^endpoint$/),
  };
}

function addFile(found: Map<string, string>, path: string, namesFiles = true): void {
  const stat = statSync(path, { throwIfNoEntry: false });
  if (found.has(path) || !stat?.isFile()) return;
  found.set(path, readFileSync(path, 'base64'));
  if (!namesFiles) return;
  for (const named of textsIn(documentOf(path), fileField)) addFile(found, resolve(dirname(path), named));
}

/** Undefined for files that are neither YAML nor JSON, such as certificates. */
function documentOf(path: string): unknown {
  try {
    return readUserConfiguration(path, 'unreadable', ({ value }) => value);
  } catch {
    return undefined;
  }
}

/** The texts of all fields with a matching name, at any depth. */
function textsIn(value: unknown, field: RegExp): string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, inner]) =>
    typeof inner === 'string' && field.test(name) ? [inner] : textsIn(inner, field),
  );
}

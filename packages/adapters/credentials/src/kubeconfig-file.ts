import { chownSync, closeSync, mkdirSync, openSync, realpathSync, rmSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { writeFileAtomically } from '@trireme/adapter-system';
import { readUserConfiguration, readUserText } from '@trireme/adapter-terminal';
import { CodedError, type JsonValue } from '@trireme/base';
import type { Ca } from '@trireme/pki';
import { kubeconfigKeyOf } from '@trireme/pki/keys';
import { formatYaml } from '@trireme/schema/yaml';
import { certificateDays, certificateServes } from './certificates.ts';
import { type AdminAccess, accessTo, checkedKubeconfig, type Kubeconfig, withCluster } from './kubeconfig-entries.ts';

const userName = 'kubernetes-admin';
const lockTries = 40;
const lockRetryMs = 50;

/**
 * Reads the access to a cluster from a kubeconfig. Users add other clusters to these files, so the cluster is found by name;
 * without a name, by the administrator's user that this program writes.
 */
export function readKubeconfig(file: string, clusterName?: string): AdminAccess {
  const config = loadKubeconfig(file);
  if (!config)
    throw new CodedError(
      'no-kubeconfig',
      `read ${file}: the file does not exist. Create the cluster with: ./trireme up`,
    );
  const name = clusterName ?? config.contexts?.find(({ context }) => context?.user === userName)?.context?.cluster;
  const access = accessTo(config, String(name));
  if (access) return access;
  throw new CodedError(
    'no-kubeconfig',
    `read ${file}: it has no cluster "${name}" with a certificate. ./trireme up, or a restart of the server, adds it`,
  );
}

/**
 * Writes the administrator's access to the cluster if the file lacks it, names another address, or has a certificate that expires
 * soon.
 */
export async function ensureKubeconfig(
  file: string,
  wanted: {
    readonly clusterName: string;
    readonly server: string;
    /** Signs the administrator's certificate. */
    readonly ca: Ca;
    /** The CAs to trust. */
    readonly caPem: string;
    readonly nowMs: number;
  },
): Promise<void> {
  const { clusterName, server, ca, caPem, nowMs } = wanted;
  const kept = accessTo(loadKubeconfig(file) ?? {}, clusterName);
  if (kept?.server === server && kept.ca === caPem && certificateServes(kept.cert, {}, nowMs)) {
    // Earlier releases wrote the key in another form.
    if (kubeconfigKeyOf(kept.key) !== kept.key) await ensureAccess(file, clusterName, kept);
    return;
  }
  // Imported at run time: most starts find a valid certificate, and the library is large.
  const { issue } = await import('@trireme/pki');
  const issued = await issue(ca, {
    subject: { commonName: userName, organizations: ['system:masters'] },
    usages: ['client'],
    validDays: certificateDays,
    nowMs,
  });
  const access = { server, ca: caPem, cert: issued.certificatePem, key: issued.privateKeyPem };
  await ensureAccess(file, clusterName, access);
}

/** Makes sure that the file has the cluster with exactly these credentials. */
export async function ensureAccess(file: string, clusterName: string, access: AdminAccess): Promise<void> {
  const names = { cluster: clusterName, user: userName, context: clusterName };
  await changeKubeconfig(file, (config) => withCluster(config, names, access), 'json');
}

/** Undefined if there is no file. An empty file is a kubeconfig without entries. */
export function loadKubeconfig(file: string): Kubeconfig | undefined {
  if (!statSync(file, { throwIfNoEntry: false })) return undefined;
  return readUserConfiguration(file, 'bad-kubeconfig', ({ value }) => checkedKubeconfig(value));
}

/**
 * Changes a kubeconfig atomically: readers see the old or the new text. kubectl and kind use the same lock file, so
 * concurrent changes by them are not lost.
 */
export async function changeKubeconfig(
  path: string,
  change: (config: Kubeconfig) => Kubeconfig,
  newFormat: 'json' | 'yaml' = 'yaml',
): Promise<void> {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  // Writes to the target of a symbolic link, so the link stays.
  const file = statSync(path, { throwIfNoEntry: false }) ? realpathSync(path) : path;
  const lock = `${file}.lock`;
  await takeLockFile(lock);
  try {
    const owner = statSync(file, { throwIfNoEntry: false });
    const before = loadKubeconfig(file) ?? {};
    const after = change(before);
    if (after === before) return;
    const isJson = owner ? readUserText(file).startsWith('{') : newFormat === 'json';
    writeFileAtomically(file, isJson ? `${JSON.stringify(after, null, 2)}\n` : formatYaml(after as JsonValue), 0o600);
    // When root changes another user's file, that user must still be able to read it.
    if (owner && owner.uid !== process.getuid?.()) chownSync(file, owner.uid, owner.gid);
  } finally {
    rmSync(lock, { force: true });
  }
}

async function takeLockFile(lock: string): Promise<void> {
  for (let tries = 1; ; tries++) {
    try {
      closeSync(openSync(lock, 'wx', 0o600));
      return;
    } catch (cause) {
      if ((cause as NodeJS.ErrnoException).code !== 'EEXIST') throw cause;
      if (tries === lockTries)
        throw new CodedError(
          'kubeconfig-locked',
          `change ${lock.replace(/\.lock$/, '')}: another program has locked it. If no such program runs, remove ${lock}`,
          { cause },
        );
    }
    await new Promise((resolve) => setTimeout(resolve, lockRetryMs));
  }
}

import { createProgress, formatTable, withCommandName } from '@trireme/adapter-terminal';
import type { EncryptionStatus } from '@trireme/apiserver';
import { type EncryptionRequest, encryptionPath } from '@trireme/membership';
import { askCluster, type Target } from '@trireme/target';
import type { ClusterOptions } from '../options/index.ts';

const pollMs = 500;

export async function printStatus(options: ClusterOptions): Promise<void> {
  process.stdout.write(renderEncryption(await statusOf(options.target())));
}

/** Waits until all Secrets are encrypted with the new key. The cluster goes on if the command is interrupted. */
export async function rotateKey(options: ClusterOptions): Promise<void> {
  const cluster = options.target();
  const before = (await statusOf(cluster)).clusterKeys[0];
  await change(cluster, 'rotate the encryption key', 'rotate');
  const status = await createProgress().stage('encrypt all Secrets with the new key', async (note) => {
    for (;;) {
      const now = await statusOf(cluster);
      const left = now.objects.reduce((sum, { isCurrent, count }) => sum + (isCurrent ? 0 : count), 0);
      const isKnown = now.clusterKeys[0] !== before && now.waitsFor.length === 0;
      if (isKnown && left === 0 && now.objects.every(({ key }) => key === now.clusterKeys[0])) return now;
      note(isKnown ? `${left} left` : 'the members get the key');
      await new Promise((resolve) => setTimeout(resolve, pollMs));
    }
  });
  process.stdout.write(
    `${renderEncryption(status)}The former key is deleted when no history needs it, in about ten minutes.\n`,
  );
}

export async function rewriteObjects(options: ClusterOptions): Promise<void> {
  const { rewritten } = await change<{ readonly rewritten: number }>(options.target(), 'rewrite objects', 'rewrite');
  process.stdout.write(`Encrypted ${rewritten} objects as new ones are.\n`);
}

function renderEncryption({ clusterKeys, waitsFor, isConfigured, isUnused, objects }: EncryptionStatus): string {
  const [current, ...others] = clusterKeys;
  const source = isConfigured
    ? 'The file of --encryption-provider-config chooses what is encrypted.'
    : isUnused
      ? withCommandName('Secrets are not encrypted yet. That begins after ./trireme upgrade --finalize.')
      : `The cluster's key ${current} encrypts new Secrets.`;
  const waits =
    waitsFor.length > 0 && !isConfigured
      ? `Not yet: these members do not have it, or need an update: ${waitsFor.join(', ')}\n`
      : '';
  const former = others.length > 0 ? `Former keys, for reading: ${others.join(', ')}\n` : '';
  const rows = objects.map(({ resource, provider, key, count, isCurrent }) => [
    resource,
    provider || '-',
    key || '-',
    String(count),
    isCurrent ? 'yes' : 'no',
  ]);
  const table =
    rows.length > 0 ? `\n${formatTable(['RESOURCE', 'PROVIDER', 'KEY', 'OBJECTS', 'CURRENT'], rows)}\n` : '';
  return `${source}\n${waits}${former}${table}`;
}

function statusOf(cluster: Target): Promise<EncryptionStatus> {
  return askCluster(cluster, { what: 'read the state of the encryption', method: 'GET', path: encryptionPath });
}

function change<Answer>(cluster: Target, what: string, action: EncryptionRequest['action']): Promise<Answer> {
  const body: EncryptionRequest = { action };
  return askCluster<Answer>(cluster, { what, method: 'POST', path: encryptionPath, body });
}

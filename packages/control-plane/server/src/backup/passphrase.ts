import { hkdfSync } from 'node:crypto';
import { readUserText } from '@trireme/adapter-terminal';
import { type BackupKeys, passphraseBytes, passphraseFrom } from '@trireme/backup-schedule';
import { CodedError, messageOf } from '@trireme/base';
import type { ClusterSecrets, Passphrase } from '@trireme/membership';

/** The keys of a cluster until their first rotation. All members derive the same, and neither reveals the other. */
export function derivedKeys(secrets: Pick<ClusterSecrets, 'sealingKey'>): BackupKeys {
  return {
    passphrase: passphraseFrom(derive(secrets, 'passphrase of backups', passphraseBytes)),
    password: derive(secrets, 'password of the repository', 32).toString('hex'),
  };
}

/** Tells clusters of the same name apart, and reveals no key. */
export function clusterMark(secrets: Pick<ClusterSecrets, 'sealingKey'>): string {
  return derive(secrets, 'mark in the names of backups', 4).toString('hex');
}

function derive({ sealingKey }: Pick<ClusterSecrets, 'sealingKey'>, purpose: string, length: number): Buffer {
  return Buffer.from(hkdfSync('sha256', Buffer.from(sealingKey, 'base64'), '', purpose, length));
}

/** Reads the only line of a file; '-' is standard input. */
export function readPassphraseFile(file: string): Passphrase {
  const refuse = (why: string): Error => new CodedError('bad-passphrase', `read the passphrase in ${file}: ${why}`);
  let content: string;
  try {
    content = readUserText(file === '-' ? 0 : file);
  } catch (error) {
    throw refuse(messageOf(error));
  }
  const [text, ...more] = content.split('\n').filter((line) => line.trim() !== '');
  if (text === undefined) throw refuse('the file is empty. Write the passphrase into it');
  if (more.length > 0) throw refuse('the file has several lines. Keep only the line with the passphrase');
  return { text, isGenerated: false };
}

import { X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import { readJsonFile, writeFileAtomically } from '@trireme/adapter-system';
import { formatIp, parseIp } from '@trireme/base';
import type { HomeAddress } from './choose-address.ts';

/** What a server or a node remembers of its address between starts. */
export interface AddressRecord {
  readonly home?: HomeAddress | undefined;
  readonly current?: string | undefined;
  /** The address before the last change. */
  readonly former?: string | undefined;
  /** The hosts of the cluster's other servers. */
  readonly peers?: readonly string[] | undefined;
}

export interface AddressFile {
  /** Undefined if the file is missing or damaged. */
  read(): AddressRecord | undefined;
  write(record: AddressRecord): void;
}

/** The record in the directory of a server or a node. */
export function addressFile(directory: string): AddressFile {
  const file = join(directory, 'address.json');
  return {
    read: () => readJsonFile<AddressRecord>(file),
    write: (record) => writeFileAtomically(file, `${JSON.stringify(record, null, 2)}\n`, 0o600),
  };
}

/** The IP addresses of a serving certificate, in its order. They tell the address of a part that has no record. */
export function certifiedAddresses(certificatePem: string | undefined): readonly string[] {
  try {
    const names = new X509Certificate(certificatePem ?? '').subjectAltName ?? '';
    return [...names.matchAll(/IP Address:([^,]+)/g)].flatMap(([, text = '']) => parseIp(text) ?? []).map(formatIp);
  } catch {
    return [];
  }
}

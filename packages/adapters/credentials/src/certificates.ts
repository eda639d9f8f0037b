import { X509Certificate } from 'node:crypto';
import { chmodSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileAtomically } from '@trireme/adapter-system';
import type { AlternativeNames, Issued } from '@trireme/pki';

/** Lifetime of issued certificates. The variable is for tests of renewal. */
export const certificateDays = Number(process.env.TRIREME_CERTIFICATE_DAYS ?? 365);

export function writeCertificate(directory: string, name: string, issued: Issued): void {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  chmodSync(directory, 0o700);
  writeFileAtomically(join(directory, `${name}.key`), issued.privateKeyPem, 0o600);
  writeFileAtomically(join(directory, `${name}.crt`), issued.certificatePem, 0o644);
}

/** When a certificate is replaced: after four fifths of its life, so that a machine may be off for weeks. */
export function renewalMs(certificatePem: string): number {
  const { validFrom, validTo } = new X509Certificate(certificatePem);
  const endMs = Date.parse(validTo);
  return endMs - (endMs - Date.parse(validFrom)) / 5;
}

/** True if the certificate is valid for all these names, is valid already, and does not expire soon. */
export function certificateServes(certificatePem: string, names: AlternativeNames, nowMs: number): boolean {
  const certificate = new X509Certificate(certificatePem);
  return (
    Date.parse(certificate.validFrom) <= nowMs &&
    nowMs < renewalMs(certificatePem) &&
    (names.dns ?? []).every((dns) => certificate.checkHost(dns, { subject: 'never' }) !== undefined) &&
    (names.ips ?? []).every((ip) => certificate.checkIP(ip) !== undefined)
  );
}

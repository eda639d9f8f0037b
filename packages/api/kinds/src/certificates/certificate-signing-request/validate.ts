import { fieldErrors, fieldPath } from '@trireme/api-machinery';
import { isRepeatedAt } from '@trireme/base';
import type { CertificateSigningRequest } from '@trireme/schema/types/certificates/v1';
import { type Findings, mustBeOneOfIfSet } from '../../field-rules.ts';
import { encodedPemBlocks } from '../pem.ts';
import { validateSignerName } from '../validate-signer-name.ts';

const leastSeconds = 600;

const keyUsages = [
  'any',
  'cert sign',
  'client auth',
  'code signing',
  'content commitment',
  'crl sign',
  'data encipherment',
  'decipher only',
  'digital signature',
  'email protection',
  'encipher only',
  'ipsec end system',
  'ipsec tunnel',
  'ipsec user',
  'key agreement',
  'key encipherment',
  'microsoft sgc',
  'netscape sgc',
  'ocsp signing',
  's/mime',
  'server auth',
  'signing',
  'timestamping',
];

/** Checks a new request. Admission reads the request itself, since that takes cryptography. */
export function* validateSigningRequest({ spec }: CertificateSigningRequest): Findings {
  const path = fieldPath('spec');
  if (encodedPemBlocks(spec.request)[0]?.label !== 'CERTIFICATE REQUEST') {
    yield fieldErrors.invalid(path.child('request'), spec.request, 'PEM block type must be CERTIFICATE REQUEST');
  }
  const usages = spec.usages ?? [];
  const usagesPath = path.child('usages');
  if (usages.length === 0) yield fieldErrors.required(usagesPath);
  for (const [i, usage] of usages.entries()) yield* mustBeOneOfIfSet(usagesPath.index(i), usage, keyUsages);
  for (const [i, usage] of usages.entries()) {
    if (isRepeatedAt(usages, i)) yield fieldErrors.duplicate(usagesPath.index(i), usage);
  }
  const signerPath = path.child('signerName');
  if (spec.signerName === 'kubernetes.io/legacy-unknown') {
    const message = 'the legacy signerName is not allowed via this API version';
    yield fieldErrors.invalid(signerPath, spec.signerName, message);
  } else yield* validateSignerName(spec.signerName, signerPath);
  const seconds = spec.expirationSeconds;
  if (seconds !== undefined && seconds < leastSeconds) {
    const message = 'may not specify a duration less than 600 seconds (10 minutes)';
    yield fieldErrors.invalid(path.child('expirationSeconds'), seconds, message);
  }
}

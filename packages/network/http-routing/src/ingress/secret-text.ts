import { decodeText, emptyBytes, fromBase64, fromUtf8 } from '@trireme/base';
import type { Secret } from '@trireme/schema/types/core/v1';
import type { ServerCertificate } from '../routing.ts';

/** '' if the Secret lacks the key. Drops the byte order mark of a file from Windows. */
export function secretText(secret: Secret | undefined, key: string): string {
  return decodeText(fromUtf8(fromBase64(secret?.data?.[key] ?? '') ?? emptyBytes));
}

export function keyPairOf(secret: Secret | undefined): ServerCertificate['pair'] {
  const [certificate, key] = ['tls.crt', 'tls.key'].map((name) => secretText(secret, name));
  return certificate && key ? { certificate, key } : undefined;
}

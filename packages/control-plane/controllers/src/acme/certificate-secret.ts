import { sha256 } from '@noble/hashes/sha2.js';
import { objectKey, splitObjectKey } from '@trireme/api-machinery';
import { toBase64, toBase64Url, utf8 } from '@trireme/base';
import type { Secret } from '@trireme/schema/types/core/v1';

/** Describes the certificate that the controller has put into a Secret. */
export interface Receipt {
  readonly directory: string;
  readonly hosts: readonly string[];
  readonly renewMs: number;
  readonly expiresMs: number;
}

export interface Delivery {
  readonly certificate: string;
  readonly key: string;
  readonly receipt: Receipt;
}

const receiptAnnotation = 'trireme.dev/acme-receipt';

export function digestOf(...values: readonly unknown[]): string {
  return toBase64Url(sha256(utf8(JSON.stringify(values)))).slice(0, 16);
}

/**
 * Undefined if the Secret is not the controller's. Annotations outlive `kubectl apply` and are copied to other namespaces, so the
 * receipt counts only with its certificate, under its name.
 */
export function receiptOf(secret: Secret): Receipt | undefined {
  const { annotations = {}, ownerReferences = [] } = secret.metadata;
  if (ownerReferences.length > 0 || annotations['cert-manager.io/certificate-name']) return undefined;
  try {
    const { digest, ...receipt } = JSON.parse(annotations[receiptAnnotation] ?? '') as Receipt & { digest: string };
    const areTimes = [receipt.renewMs, receipt.expiresMs].every((ms) => Number.isInteger(ms) && ms > 0 && ms < 1e14);
    const isOwn = digest === digestOf(objectKey(secret), secret.data?.['tls.crt']);
    return isOwn && areTimes && Array.isArray(receipt.hosts) ? receipt : undefined;
  } catch {
    return undefined;
  }
}

/** Keeps all else of the `old` Secret, and so also its version as the guard of the write. */
export function certificateSecret(key: string, old: Secret | undefined, delivery: Delivery): Secret {
  const pair = { 'tls.crt': toBase64(utf8(delivery.certificate)), 'tls.key': toBase64(utf8(delivery.key)) };
  const receipt = JSON.stringify({ ...delivery.receipt, digest: digestOf(key, pair['tls.crt']) });
  const annotations = { ...old?.metadata.annotations, [receiptAnnotation]: receipt };
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'kubernetes.io/tls',
    ...old,
    metadata: { ...splitObjectKey(key), ...old?.metadata, annotations },
    data: { ...old?.data, ...pair },
  };
}

import { timeText } from '@trireme/api-machinery';
import type { ConfigMap } from '@trireme/schema/types/core/v1';
import type { Ingress, IngressTLS } from '@trireme/schema/types/networking/v1';

/** Its key `state` has the `AcmeState` as JSON. */
export const acmeStateMap = { namespace: 'kube-system', name: 'trireme-acme' } as const;
export const acmeRetryCommand = `kubectl -n ${acmeStateMap.namespace} delete configmap ${acmeStateMap.name}`;

export interface AcmeState {
  /** Of the account's public key. Absent: nodes answer no challenges. */
  readonly thumbprint?: string | undefined;
  readonly certificates: readonly AcmeCertificate[];
}

/** Times are milliseconds since the epoch. */
export interface AcmeCertificate {
  /** NAMESPACE/NAME */
  readonly secret: string;
  /** The objects of that namespace that name the Secret: 'Ingress/shop'. */
  readonly users: readonly string[];
  readonly hosts: readonly string[];
  /** A digest of the hosts and the settings. Attempts with another digest do not count. */
  readonly inputs: string;
  /** Absent while there is no Secret. */
  readonly expiresMs?: number | undefined;
  /** The time of the next order. Absent if none is possible. */
  readonly dueMs?: number | undefined;
  /** Set while an order is queued or runs. Nodes answer challenges for `hosts` only then. */
  readonly queuedMs?: number | undefined;
  /** Why hosts are not ordered. */
  readonly obstacle?: string | undefined;
  /** The orders since the last success. Each is recorded before it starts, so a crash does not shorten the wait. */
  readonly attempts?:
    | { readonly count: number; readonly retryMs: number; readonly error?: string | undefined }
    | undefined;
  /** The successful orders of the last week, without renewals. */
  readonly issuedMs: readonly number[];
}

/** A damaged state counts as empty, and the controller replaces it. */
export function readAcmeState(map: ConfigMap | undefined): AcmeState {
  try {
    const state = JSON.parse(map?.data?.state ?? '') as AcmeState;
    const isWhole = state.certificates.every((each) => [each.users, each.hosts, each.issuedMs].every(Array.isArray));
    return isWhole ? state : { certificates: [] };
  } catch {
    return { certificates: [] };
  }
}

/** '' if there is none. */
export function acmeProblemOf({ obstacle, attempts, queuedMs }: AcmeCertificate): string {
  const next = attempts && queuedMs === undefined ? `; the next attempt is at ${timeText(attempts.retryMs)}` : '';
  return [obstacle, attempts?.error && attempts.error + next].filter(Boolean).join('; ');
}

/** Those of `spec.tls`. With Traefik's annotation for a resolver, one more entry has the remaining hosts of the rules. */
export function tlsEntriesOf({ metadata, spec: { tls = [], rules = [] } }: Ingress): readonly IngressTLS[] {
  if (!metadata.annotations?.['traefik.ingress.kubernetes.io/router.tls.certresolver']?.trim()) return tls;
  const isListed = (host: string): boolean =>
    tls.some(({ hosts = [] }) => hosts.length === 0 || hosts.includes(host) || hosts.includes(wildcardOf(host)));
  const hosts = [...new Set(rules.flatMap(({ host }) => (host && !isListed(host) ? host : [])))];
  return hosts.length > 0 ? [...tls, { hosts }] : tls;
}

/** The wildcard of a certificate that covers the host. */
export const wildcardOf = (host: string): string => host.replace(/^[^.]+/, '*');

/** The entries of an Ingress that name no Secret share one. */
export function tlsSecretName({ metadata }: Ingress, { secretName }: IngressTLS): string {
  return secretName || `${metadata.name.slice(0, 240).replace(/\.$/, '')}-acme-tls`;
}

import { timeText } from '@trireme/api-machinery';
import { backoffMs, dayMs, hourMs, minuteMs } from '@trireme/base';
import type { AcmeFailure } from '@trireme/ports';
import type { AcmeCertificate } from '@trireme/rules/acme';
import { digestOf, type Receipt } from './certificate-secret.ts';
import type { Ca, Wanted } from './wanted-certificates.ts';

/** Four attempts in the first hour, and one a day at last. Let's Encrypt allows five failures of a host in an hour. */
const backoff = { initialMs: 2 * minuteMs, factor: 4, maxMs: dayMs };
/** Let's Encrypt issues five certificates a week for one set of hosts, and then one in 34 hours. */
const duplicates = { most: 3, withinMs: 7 * dayMs, gapMs: 34 * hourMs };

export function covers(receipt: Receipt | undefined, hosts: readonly string[], { directory }: Ca): boolean {
  return receipt?.directory === directory && hosts.every((host) => receipt.hosts.includes(host));
}

/** Decides when a certificate is ordered. */
export function schedule(wanted: Wanted, old: AcmeCertificate | undefined, ca: Ca, nowMs: number): AcmeCertificate {
  const { hosts, receipt } = wanted;
  const inputs = digestOf(hosts, ca.directory, ca.dnsProvider);
  const kept = old?.inputs === inputs ? old : undefined;
  const renewMs = covers(receipt, hosts, ca) ? receipt?.renewMs : undefined;
  const attempts = (renewMs ?? 0) > nowMs ? undefined : kept?.attempts;
  const issuedMs = kept?.issuedMs.filter((ms) => ms > nowMs - duplicates.withinMs) ?? [];
  const pausedMs = !renewMs && issuedMs.length >= duplicates.most ? Math.max(...issuedMs) + duplicates.gapMs : 0;
  const pause = `it was issued ${issuedMs.length} times in a week, so the next order waits until ${timeText(pausedMs)}; find the program that deletes the Secret`;
  const dueMs = Math.max(renewMs ?? pausedMs, attempts?.retryMs ?? 0) || (kept?.queuedMs ?? nowMs);
  return {
    secret: wanted.key,
    users: wanted.users.map(({ kind, metadata }) => `${kind}/${metadata.name}`).sort(),
    hosts,
    inputs,
    dueMs: hosts.length > 0 ? dueMs : undefined,
    queuedMs: hosts.length > 0 && dueMs <= nowMs ? (kept?.queuedMs ?? nowMs) : undefined,
    obstacle: [...wanted.obstacles, ...(pausedMs > nowMs ? [pause] : [])].join('; ') || undefined,
    attempts,
    issuedMs,
  };
}

export function withAttempt(entry: AcmeCertificate, nowMs: number): AcmeCertificate {
  const count = (entry.attempts?.count ?? 0) + 1;
  const error = entry.attempts && (entry.attempts.error ?? 'an order was interrupted');
  return { ...entry, attempts: { count, retryMs: nowMs + backoffMs(count, backoff), error } };
}

/** `entry` is that from before the attempt. */
export function withFailure(entry: AcmeCertificate, result: AcmeFailure, nowMs: number): AcmeCertificate {
  const isSent = result.failure !== 'not-sent';
  const count = (entry.attempts?.count ?? 0) + Number(isSent);
  const limitMs = result.failure === 'rate-limited' ? (result.retryMs ?? nowMs + hourMs) : 0;
  const waitMs = Math.max(backoffMs(isSent ? count : 1, backoff), Math.min(limitMs - nowMs, duplicates.withinMs));
  return { ...entry, queuedMs: undefined, attempts: { count, retryMs: nowMs + waitMs, error: result.message } };
}

import { dayMs, spanText } from './format.ts';
import type { Health } from './health.ts';

interface Expiry {
  readonly name: string;
  readonly atMs: number;
}

export interface Member {
  readonly name: string;
  readonly address: string;
  readonly state: 'ready' | 'starting' | 'silent';
  readonly leader: boolean;
  readonly isLearner?: boolean | undefined;
  readonly version?: string | undefined;
  readonly dataBytes?: number;
  readonly problem?: string | undefined;
  readonly health?:
    | {
        readonly fsyncMs?: number | undefined;
        readonly disk?: { readonly freeBytes: number } | undefined;
        readonly cas: readonly Expiry[];
        readonly certificates: readonly Expiry[];
        readonly backup?:
          | { readonly intervalMs: number; readonly lastMs: number; readonly lastCopyMs?: number | undefined }
          | undefined;
      }
    | undefined;
}

/** The parts of `trireme status -o json` that are shown. Its own type needs Node's types, which a browser lacks. */
export interface ClusterStatus {
  readonly members: readonly Member[];
  readonly nodes: readonly { readonly name: string; readonly certificateExpiresMs?: number | undefined }[];
  readonly findings: readonly {
    readonly level: 'error' | 'warning' | 'unmeasured' | 'note';
    readonly topic: string;
    readonly message: string;
  }[];
}

export function memberHealth({ state, leader, isLearner }: Member): Health {
  if (state === 'silent') return { level: 'failing', word: 'No answer' };
  if (state === 'starting') return { level: 'waiting', word: 'Starting' };
  return { level: 'ok', word: leader ? 'Leader' : isLearner ? 'Learner' : 'Follower' };
}

/** Undefined if no member reports on backups. `savedMs`: the time of a backup that may be newer than the status. */
export function backupHealth({ members, findings }: ClusterStatus, nowMs: number, savedMs = 0): Health | undefined {
  const backups = members.flatMap(({ health }) => health?.backup ?? []);
  if (backups.length === 0) return undefined;
  const lastMs = Math.max(savedMs, ...backups.map((backup) => backup.lastMs));
  const isLate = findings.some(({ topic, level }) => topic === 'backup' && (level === 'warning' || level === 'error'));
  if (lastMs > 0) return { level: isLate ? 'waiting' : 'ok', word: `Saved ${spanText(nowMs - lastMs)} ago` };
  return {
    level: isLate ? 'waiting' : 'idle',
    word: backups.some(({ intervalMs }) => intervalMs > 0) ? 'None yet' : 'Not scheduled',
  };
}

/** All known certificates, the first to expire first. */
export function certificatesOf({ members, nodes }: ClusterStatus): readonly (Expiry & { readonly holder: string })[] {
  const cas = new Map(
    members.flatMap(({ health }) => health?.cas ?? []).map((ca) => [ca.name, { ...ca, holder: 'CA' }]),
  );
  return [
    ...cas.values(),
    ...members.flatMap(({ name, health }) => (health?.certificates ?? []).map((each) => ({ ...each, holder: name }))),
    ...nodes.flatMap(({ name, certificateExpiresMs: atMs }) => (atMs ? { name: 'kubelet', holder: name, atMs } : [])),
  ].sort((a, b) => a.atMs - b.atMs);
}

export function expiryHealth({ atMs }: Expiry, nowMs: number): Health {
  if (atMs <= nowMs) return { level: 'failing', word: 'Expired' };
  return { level: atMs - nowMs < 14 * dayMs ? 'waiting' : 'ok', word: `Valid for ${spanText(atMs - nowMs)}` };
}

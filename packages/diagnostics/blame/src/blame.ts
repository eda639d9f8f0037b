import type { Hunk } from '@trireme/history-client';
import type { Change } from '@trireme/history-client/wire';
import type { Explanation, Finding } from '@trireme/why';

/** The write behind the trouble of an object. */
export interface Blame {
  readonly apiVersion: 'trireme.dev/v1alpha1';
  readonly kind: 'Blame';
  /** What `why` says today. */
  readonly explanation: Explanation;
  /**
   * 'fine': `why` has no complaint. 'confirmed': a copy of the cluster without the write has none. 'likely': a copy cannot show it,
   * so the write was chosen by its object and its time. 'unknown': no write was found.
   */
  readonly verdict: 'fine' | 'confirmed' | 'likely' | 'unknown';
  /** The first revision at which `why` has today's complaint. Absent if the history does not show it. */
  readonly since?: { readonly revision: number; readonly time: string } | undefined;
  readonly write?: BlamedWrite | undefined;
  /** The revision of a Helm release that made the write. Only for users who may read Helm's records. */
  readonly release?:
    | {
        readonly namespace: string;
        readonly name: string;
        readonly revision: number;
        /** Against the revision that was deployed before, without the values themselves: 'image.tag changed'. */
        readonly changes: readonly string[];
        /** The command that returns to that revision, if Helm still keeps it. */
        readonly rollback?: string | undefined;
      }
    | undefined;
  /** Other writes that were considered. 'cleared': a copy without the write has the same trouble. */
  readonly others: readonly (BlamedWrite & { readonly outcome: 'cleared' | 'cures' | 'untested' })[];
  /** Without a history: the latest write of each field manager to the objects of the explanation, the newest first. */
  readonly lastWrites: readonly LastWrite[];
  /** What limits the answer. */
  readonly notes: readonly string[];
}

export interface BlamedWrite extends Omit<Change, 'before' | 'after'> {
  /** For an update: 'spec.replicas: 2 → 3'. */
  readonly fields: readonly string[];
  /** The values of Secrets are masked. */
  readonly diff: readonly Hunk[];
}

export interface LastWrite {
  readonly object: Finding['object'];
  readonly manager: string;
  readonly time: string;
}

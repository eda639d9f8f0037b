import { CodedError, fromUtf8, utf8 } from '@trireme/base';
import { BadRequest } from '@trireme/membership';
import { type CancelSignal, type Kv, sleep, type Time } from '@trireme/ports';
import { isOlder, newestFormat } from '../versions.ts';

/** The value is the oldest release that can read the cluster's data. Absent: every release can. */
const formatKey = utf8('/trireme/format');
const everyMs = 1000;

/** Reads from this member only. A stale value is safe, because the format is never lowered. */
async function readFormat(kv: Kv): Promise<string | undefined> {
  const [found] = (await kv.range({ key: formatKey, serializable: true })).kvs;
  return found && fromUtf8(found.value);
}

/** True if members may write data that older releases cannot read. */
export async function isFinalized(kv: Kv): Promise<boolean> {
  return !isOlder(await readFormat(kv), newestFormat);
}

export async function finalizeFormat(kv: Kv): Promise<void> {
  for (;;) {
    const [found] = (await kv.range({ key: formatKey })).kvs;
    if (!isOlder(found && fromUtf8(found.value), newestFormat)) return;
    await kv.txn({
      compare: [{ key: formatKey, target: 'mod', result: 'equal', value: found?.modRevision ?? 0 }],
      success: [{ type: 'put', request: { key: formatKey, value: utf8(newestFormat) } }],
    });
  }
}

/** Refuses joins and rotations that would leave a member unable to read the data. `isOfFirstRelease`: 0.1 created the cluster. */
export function releaseRules(kv: Kv, isOfFirstRelease: boolean) {
  return {
    async checkJoiningServer(reads: string | undefined): Promise<void> {
      const [found] = (await kv.range({ key: formatKey })).kvs;
      if (found && isOlder(reads, fromUtf8(found.value)))
        throw new BadRequest(
          `join: the cluster's data has the format of release ${fromUtf8(found.value)}, which the trireme on this machine cannot read. Install the version of the other servers, then join again`,
        );
    },
    async checkRotation(): Promise<void> {
      if (isOfFirstRelease && (await readFormat(kv)) === undefined)
        throw new BadRequest(
          'change keys: members could not go back to 0.1 afterwards. First run ./trireme upgrade --finalize',
        );
    },
  };
}

export interface ClusterFormat {
  /** The cluster's format. Undefined until this member has marked its disk, so that older releases refuse to open it. */
  current: string | undefined;
}

/** Keeps `format` and the mark on this member's disk equal to the cluster's format. Throws 'newer-format' if this release cannot read it. */
export async function followFormat(
  { time, store }: { readonly time: Time; readonly store: { readonly kv: Kv; raiseFormat(): Promise<boolean> } },
  format: ClusterFormat,
  signal: CancelSignal,
): Promise<void> {
  while (!signal.aborted) {
    // A store that is being repaired, or whose disk is full, reports that itself.
    const found = await readFormat(store.kv).catch(() => undefined);
    if (found && isOlder(newestFormat, found))
      throw new CodedError(
        'newer-format',
        `read the cluster's data: it has the format of release ${found}. Install that release or a later one`,
      );
    if (found && (await store.raiseFormat().catch(() => false))) format.current = found;
    await sleep(time, everyMs, signal);
  }
}

import { withTimeout } from '@trireme/async';
import { type Bytes, CodedError, fromUtf8, messageOf, utf8 } from '@trireme/base';
import type { ClusterSecrets } from '@trireme/membership';
import { changeSecrets, type SharedSecrets } from '@trireme/membership/host';
import { foundedClusterId, KvError, type Timers } from '@trireme/ports';
import type { KeeperPorts } from './ports.ts';

const rehearsalKey = utf8('/trireme/backup-rehearsal');
const storeIdKey = utf8('/trireme/restored-store-id');
/** Longer than an election. */
const answerMs = 10_000;
const unavailable: readonly KvError['code'][] = ['unavailable', 'too-many-requests', 'stopped'];

/** The ports of the keeper that a member's store provides. Their errors continue 'cannot ...'. */
export function storePorts(
  timers: Timers,
  member: { isLeader(): boolean },
  shared: SharedSecrets,
): Pick<KeeperPorts, 'store' | 'setup' | 'rehearsals'> {
  const { kv, held } = shared;
  const inTime = <T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> =>
    withTimeout(timers, answerMs, work, () => {
      throw new CodedError('no-majority', `reach the store: no answer in ${answerMs / 1000} s`);
    }).catch((cause: unknown) => {
      if (!(cause instanceof KvError)) throw cause;
      const code = unavailable.includes(cause.code) ? 'no-majority' : cause.code;
      throw new CodedError(code, `use the store: ${messageOf(cause)}`, { cause });
    });
  const read = (serializable: boolean) => inTime((signal) => kv.range({ key: rehearsalKey, serializable }, { signal }));
  const put = (key: Bytes, text: string) =>
    inTime(() => kv.txn({ success: [{ type: 'put', request: { key, value: utf8(text) } }] }));
  return {
    store: {
      isLeader: () => member.isLeader(),
      // Members that joined a restored cluster under 0.3 have kept the id of a founded one. So a restored member tells them its id.
      async id() {
        const { header, kvs } = await inTime((signal) => kv.range({ key: storeIdKey, serializable: true }, { signal }));
        const [own, told] = [String(header.clusterId), kvs[0] && fromUtf8(kvs[0].value)];
        if (header.clusterId === foundedClusterId) return told ?? own;
        if (told !== own) void put(storeIdKey, own).catch(() => undefined);
        return own;
      },
      confirm: async () => (await read(false)).header.revision,
    },
    setup: {
      current: () => held.current().backup ?? {},
      async change(change) {
        let seen = held.current();
        const edit = (secrets: ClusterSecrets): ClusterSecrets | undefined => {
          seen = secrets;
          const before = secrets.backup ?? {};
          const backup = change(before);
          return backup === before ? undefined : { ...secrets, backup };
        };
        const newest = (await inTime(() => changeSecrets(shared, edit))) ?? seen;
        if (newest.generation > held.current().generation) await held.replace(newest);
        return newest.backup ?? {};
      },
    },
    rehearsals: {
      async read() {
        const [stored] = (await read(true)).kvs;
        return stored && JSON.parse(fromUtf8(stored.value));
      },
      write: async (record) => void (await put(rehearsalKey, JSON.stringify(record))),
    },
  };
}

import { withTimeout } from '@trireme/async';
import { CodedError, fromUtf8, utf8 } from '@trireme/base';
import type { ClusterSecrets } from '@trireme/membership';
import { changeSecrets, type SharedSecrets } from '@trireme/membership/host';
import type { Timers } from '@trireme/ports';
import type { KeeperPorts } from './ports.ts';

const key = utf8('/trireme/backup-rehearsal');
/** Longer than an election. */
const answerMs = 10_000;

/** The ports of the keeper that a member's store provides. */
export function storePorts(
  timers: Timers,
  member: { isLeader(): boolean },
  shared: SharedSecrets,
): Pick<KeeperPorts, 'store' | 'setup' | 'rehearsals'> {
  const { kv, held } = shared;
  const inTime = <T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> =>
    withTimeout(timers, answerMs, work, () => {
      throw new CodedError('no-majority', `the store has not answered in ${answerMs / 1000} s`);
    });
  const read = (serializable: boolean) => inTime((signal) => kv.range({ key, serializable }, { signal }));
  return {
    store: {
      isLeader: () => member.isLeader(),
      id: async () => String((await read(true)).header.clusterId),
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
      async write(record) {
        const request = { key, value: utf8(JSON.stringify(record)) };
        await inTime(() => kv.txn({ success: [{ type: 'put', request }] }));
      },
    },
  };
}

// Only requests that the checker's model knows: comparisons for equality, and deletions of single keys.
import { utf8 } from '@trireme/base';
import { type Compare, type KeyRange, type Op, prefixEnd, type Revision } from '@trireme/ports';
import { pickOne } from '../faults/fault.ts';
import { chance } from '../runner/chance.ts';
import type { RecordingClient } from './recording-client.ts';

export interface Caller {
  readonly name: string;
  readonly client: RecordingClient;
  /** The newest revision that any client has seen. */
  revision(): Revision;
}

export type Step = (caller: Caller) => Promise<unknown>;

export const root = '/registry/';
const pods = `${root}pods/`;
const keys = `${root}keys/`;

export const below = (count: number): number => Math.floor(chance() * count);
const anyKey = (prefix: string): string => `${prefix}${below(8)}`;
const keyIn = (prefix: string) => utf8(anyKey(prefix));
const under = (prefix: string): KeyRange => ({ key: utf8(prefix), rangeEnd: prefixEnd(utf8(prefix)) });

let lastValue = 0;
/** Each value is written once, so that the checker finds a write of unknown outcome in the log. */
const put = (key: Uint8Array, lease?: bigint): Op => ({
  type: 'put',
  request: { key, value: utf8(`${++lastValue}`), lease },
});
const remove = (key: Uint8Array): Op => ({ type: 'delete-range', request: { key } });
const get = (key: Uint8Array): Op => ({ type: 'range', request: { key } });
const equal = (key: Uint8Array, target: 'mod' | 'version', value: number): Compare => ({
  ...{ key, target, value },
  result: 'equal',
});

/** Mostly recent, sometimes compacted, sometimes in the future. */
const nearby = ({ revision }: Caller): Revision => Math.max(1, revision() + 10 - below(150));

const guardedWrite: Step = async ({ client }) => {
  const key = keyIn(pods);
  const [found] = (await client.range({ key })).kvs;
  const write = found && below(4) === 0 ? remove(key) : put(key);
  await client.txn({ compare: [equal(key, 'mod', found?.modRevision ?? 0)], success: [write], failure: [get(key)] });
};

const pagedList: Step = async ({ client }) => {
  const range = { ...under(pods), limit: 2 + below(3) };
  let page = await client.range(range);
  const { revision } = page.header;
  for (let last = page.kvs.at(-1); page.more && last; last = page.kvs.at(-1))
    page = await client.range({ ...range, key: new Uint8Array([...last.key, 0]), revision });
};

const transaction: Step = async ({ client }) => {
  const first = below(8);
  const [a, b] = [utf8(`${keys}${first}`), utf8(`${keys}${(first + 1 + below(7)) % 8}`)];
  const [found] = (await client.range({ key: a })).kvs;
  await client.txn({
    compare: [equal(a, 'version', found?.version ?? 0)],
    success: [pickOne([put, remove])(a), put(b), { type: 'range', request: under(keys) }],
    failure: [get(a), put(b)],
  });
};

/** The lease always has a key of its own, so that the revision shows whether a failed revocation took effect. */
const lease: Step = async ({ client, name }) => {
  const id = await client.grant();
  await client.txn({ success: [put(utf8(`${root}leases/${name}`), id)] });
  await client.txn({ success: [put(keyIn(keys), id)] });
  await client.revoke(id);
};

const weighted = (...steps: readonly (readonly [weight: number, Step])[]): readonly Step[] =>
  steps.flatMap(([weight, step]) => Array.from({ length: weight }, () => step));

/** What an API server sends. */
export const kubernetesSteps = weighted([4, guardedWrite], [1, pagedList]);

export const etcdSteps = weighted(
  [5, ({ client }) => client.txn({ success: [put(keyIn(keys))] })],
  [2, ({ client }) => client.txn({ success: [remove(keyIn(keys))] })],
  [3, transaction],
  [1, lease],
  [2, ({ client }) => client.range({ ...under(root), limit: below(6), keysOnly: below(3) === 0 })],
  [2, (caller) => caller.client.range({ ...under(root), limit: below(6), revision: nearby(caller) })],
  [1, (caller) => caller.client.range({ key: keyIn(keys), revision: nearby(caller) })],
);

export const read: Step = ({ client }) => client.range({ key: keyIn(pickOne([keys, pods])) });

/** A watch of a key or a prefix for up to three seconds: from now, or from a nearby revision. */
export const shortWatch: Step = (caller) => {
  const WithPrefix = below(3) > 0;
  const prefix = pickOne([keys, pods]);
  const untilMs = performance.now() + below(3_000);
  return caller.client.watch(
    {
      Key: WithPrefix ? prefix : anyKey(prefix),
      WithPrefix,
      Revision: below(4) === 0 ? 0 : nearby(caller),
      WithPrevKV: below(2) === 0,
      WithProgressNotify: below(2) === 0,
    },
    () => performance.now() > untilMs,
  );
};

/** Watches all keys from revision 1 until `isDone`, and resumes after a compaction. */
export async function watchAll(client: RecordingClient, isDone: (delivered: Revision) => boolean): Promise<Revision> {
  const request = { Key: root, WithPrefix: true, WithPrevKV: true, WithProgressNotify: true };
  let next = 1;
  while (!isDone(next - 1)) next = await client.watch({ ...request, Revision: next }, isDone);
  return next - 1;
}

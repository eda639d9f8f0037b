import { type Bytes, concatBytes, emptyBytes, fromBase64, fromUtf8, messageOf, utf8 } from '@trireme/base';
import {
  type CancelSignal,
  type Cipher,
  type Kv,
  type Logger,
  prefixEnd,
  type Random,
  type Time,
} from '@trireme/ports';
import { type ClusterSecrets, upgradeSecrets } from '../../secrets/cluster-secrets.ts';
import { repeat } from '../repeat.ts';
import type { ChangeableSecrets } from './held-secrets.ts';

const secretsKey = utf8('/trireme/secrets');
const confirmedPrefix = '/trireme/secrets-confirmed/';

const tagBytes = 16;

/** The secrets of a member, and their copy in the store, through which all members learn of changes. */
export interface SharedSecrets {
  readonly kv: Kv;
  readonly held: ChangeableSecrets;
  /** AES-GCM. The copy is encrypted, because the store's data and backups must not reveal the secrets. */
  readonly cipher: Cipher;
  readonly random: Random;
}

/** Keeps this member's secrets equal to those in the store, and confirms each change once this member uses it. */
export function followSharedSecrets(
  { time, logger }: { readonly time: Time; readonly logger: Logger },
  shared: SharedSecrets,
  memberId: string,
  signal: CancelSignal,
): Promise<void> {
  let confirmed = 0;
  const run = async (): Promise<void> => {
    await synchronize(shared, logger);
    // Confirm only after the new certificates are issued. Otherwise the rotation could end and lock this member out.
    await shared.held.finishChange();
    const { generation } = shared.held.current();
    if (generation === confirmed) return;
    const request = { key: utf8(`${confirmedPrefix}${memberId}`), value: utf8(String(generation)) };
    await shared.kv.txn({ success: [{ type: 'put', request }] });
    confirmed = generation;
  };
  const onFailure = (error: unknown): void =>
    logger.log('debug', "cannot compare the cluster's secrets with the store", { error: messageOf(error) });
  return repeat(time, { everyMs: 1000, run, onFailure }, signal);
}

async function synchronize(shared: SharedSecrets, logger: Logger): Promise<void> {
  const own = shared.held.current();
  // A local read needs no quorum. If it is stale, `put` fails its comparison and changes nothing.
  const { stored, modRevision } = await read(shared, { serializable: true });
  if (stored && stored.generation > own.generation) {
    await shared.held.replace(stored);
    logger.log('info', "changed the cluster's secrets", { generation: stored.generation });
  } else if (own.generation > (stored?.generation ?? 1)) {
    // The store's copy is older or unreadable, as after a restore, so this member's secrets replace it.
    await put(shared, own, modRevision);
  }
}

/** Updates the secrets in the store, and retries on conflict. Returns the new secrets, or undefined if `change` returned undefined. */
export async function changeSecrets(
  shared: SharedSecrets,
  change: (secrets: ClusterSecrets) => ClusterSecrets | undefined,
): Promise<ClusterSecrets | undefined> {
  for (;;) {
    const own = shared.held.current();
    const { stored, modRevision } = await read(shared, { serializable: false });
    const newest = stored && stored.generation > own.generation ? stored : own;
    const changed = change(newest);
    if (!changed) return undefined;
    const next = { ...changed, generation: newest.generation + 1 };
    if (await put(shared, next, modRevision)) return next;
  }
}

/** The generation of secrets that each member uses, by its id. */
export async function confirmedGenerations(kv: Kv): Promise<ReadonlyMap<string, number>> {
  const key = utf8(confirmedPrefix);
  const { kvs } = await kv.range({ key, rangeEnd: prefixEnd(key) });
  return new Map(kvs.map((each) => [fromUtf8(each.key).slice(confirmedPrefix.length), Number(fromUtf8(each.value))]));
}

async function read({ kv, held, cipher }: SharedSecrets, { serializable }: { readonly serializable: boolean }) {
  const [found] = (await kv.range({ key: secretsKey, serializable })).kvs;
  return {
    stored: found && open(cipher, found.value, held.current().sealingKey),
    modRevision: found?.modRevision ?? 0,
  };
}

/** Stores the nonce, the tag and the encrypted JSON. Returns false if the key has changed since `modRevision`. */
async function put(
  { kv, cipher, random }: SharedSecrets,
  secrets: ClusterSecrets,
  modRevision: number,
): Promise<boolean> {
  const nonce = random.bytes(cipher.nonceBytes);
  const sealed = cipher.encrypt(
    fromBase64(secrets.sealingKey) ?? emptyBytes,
    nonce,
    utf8(JSON.stringify(secrets)),
    emptyBytes,
  );
  const value = concatBytes([nonce, sealed.subarray(-tagBytes), sealed.subarray(0, -tagBytes)]);
  const { succeeded } = await kv.txn({
    compare: [{ key: secretsKey, target: 'mod', result: 'equal', value: modRevision }],
    success: [{ type: 'put', request: { key: secretsKey, value } }],
  });
  return succeeded;
}

/** Undefined if the secrets were sealed with another key: a restored store can hold those of another cluster. */
function open(cipher: Cipher, value: Bytes, sealingKey: string): ClusterSecrets | undefined {
  const [nonce, rest] = [value.subarray(0, cipher.nonceBytes), value.subarray(cipher.nonceBytes)];
  const sealed = concatBytes([rest.subarray(tagBytes), rest.subarray(0, tagBytes)]);
  try {
    const text = fromUtf8(cipher.decrypt(fromBase64(sealingKey) ?? emptyBytes, nonce, sealed, emptyBytes));
    return upgradeSecrets(JSON.parse(text) as ClusterSecrets);
  } catch {
    return undefined;
  }
}

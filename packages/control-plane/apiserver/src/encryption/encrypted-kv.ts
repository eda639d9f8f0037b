import { concatBytes, fromUtf8, messageOf, utf8 } from '@trireme/base';
import type {
  KeyValue,
  Kv,
  KvEvent,
  Logger,
  Op,
  OpResponse,
  TxnRequest,
  TxnResponse,
  WatchStream,
} from '@trireme/ports';
import { prefixOfKey } from '../store/keys.ts';
import { decryptValue, isEncrypted, loadKeys } from './decrypt-value.ts';
import type { RecordVersion, StoreEncryption } from './store-encryption.ts';
import type { TransformationMetrics } from './transformation-metrics.ts';
import { valueContext } from './value-context.ts';
import { noteOrigin, originOf } from './value-origin.ts';

export interface EncryptedKv extends Kv {
  /**
   * Tries the last unreadable value again. If it can be decrypted now, all watches end as after a compaction, so that their
   * readers list the values again.
   */
  retryUnreadable(): Promise<void>;
}

export interface EncryptedKvDeps {
  readonly encryption: StoreEncryption;
  readonly metrics: TransformationMetrics;
  readonly logger: Logger;
}

/**
 * Encrypts values before they reach the store, and decrypts them in all answers. A value that cannot be decrypted is
 * replaced by a placeholder whose `originOf` gives the reason, so only that object is unreadable. Previous values
 * (`prevKv`) are decrypted only in watches.
 */
export function createEncryptedKv(kv: Kv, deps: EncryptedKvDeps): EncryptedKv {
  const { encryption } = deps;
  let unreadable: KeyValue | undefined;
  let generation = 0;
  const watches = new Set<WatchStream>();

  const decryptAll = createDecryption(deps, (found) => {
    unreadable = found;
  });
  const decryptResponse = async (answer: OpResponse): Promise<OpResponse> => {
    if (answer.type !== 'range') return answer;
    const kvs = await decryptAll(answer.response.kvs);
    return kvs === answer.response.kvs ? answer : { ...answer, response: { ...answer.response, kvs } };
  };
  const decryptEvents = async (events: readonly KvEvent[]): Promise<readonly KvEvent[]> => {
    const kvs = events.map((event) => event.kv);
    for (const { prevKv } of events) if (prevKv) kvs.push(prevKv);
    const decrypted = await decryptAll(kvs);
    if (decrypted === kvs) return events;
    const previous = decrypted.slice(events.length);
    return events.map((event, at) => ({
      ...event,
      kv: decrypted[at] as KeyValue,
      ...(event.prevKv && { prevKv: previous.shift() as KeyValue }),
    }));
  };

  return {
    ...kv,
    async range(request, options) {
      const response = await kv.range(request, options);
      const kvs = await decryptAll(response.kvs);
      return kvs === response.kvs ? response : { ...response, kvs };
    },
    async txn(request, options) {
      const prefix = request.success?.map(prefixOfPut).find((each) => each !== undefined && encryption.concerns(each));
      const answer = await (prefix === undefined
        ? kv.txn(request, options)
        : write(kv, deps, request, prefix, options));
      return { ...answer, responses: await Promise.all(answer.responses.map(decryptResponse)) };
    },
    watch(request) {
      const stream = kv.watch(request);
      const begun = generation;
      return {
        cancel: () => stream.cancel(),
        requestProgress: () => stream.requestProgress(),
        async *[Symbol.asyncIterator]() {
          watches.add(stream);
          try {
            for await (const response of stream) {
              if (begun !== generation) {
                yield { type: 'compacted', compactRevision: 0 };
                return;
              }
              yield response.type === 'events'
                ? { ...response, events: await decryptEvents(response.events) }
                : response;
            }
          } finally {
            watches.delete(stream);
          }
        },
      };
    },
    async retryUnreadable() {
      const last = unreadable;
      if (!last) return;
      unreadable = undefined;
      const [found] = await decryptAll([last]);
      if (!found || originOf(found.value)?.type === 'unreadable') return;
      generation++;
      // A watch ends with its next response, and an idle store sends none.
      for (const stream of watches) stream.requestProgress();
    },
  };
}

/** The function returns the same array if no value needs a provider. */
function createDecryption({ encryption, metrics, logger }: EncryptedKvDeps, onUnreadable: (found: KeyValue) => void) {
  const needsProvider = ({ value }: KeyValue): boolean =>
    value.length > 0 && (encryption.refusesPlainValues || isEncrypted(value));
  const decrypt = (found: KeyValue): KeyValue => {
    const key = fromUtf8(found.key);
    const prefix = prefixOfKey(key);
    if (prefix === undefined) return found;
    try {
      const stored = { key, prefix, value: found.value };
      return { ...found, value: decryptValue(encryption.providersAt(prefix), stored, metrics) };
    } catch (error) {
      const reason = messageOf(error);
      logger.log('error', 'failed to decrypt data', { key, error: reason });
      onUnreadable(found);
      const value = new Uint8Array(1);
      noteOrigin(value, { type: 'unreadable', reason });
      return { ...found, value };
    }
  };
  return async (kvs: readonly KeyValue[]): Promise<readonly KeyValue[]> => {
    if (!kvs.some(needsProvider)) return kvs;
    const loading = kvs.flatMap(({ key, value }) => {
      const prefix = isEncrypted(value) ? prefixOfKey(fromUtf8(key)) : undefined;
      return (prefix && loadKeys(encryption.providersAt(prefix), value)) || [];
    });
    if (loading.length > 0) await Promise.all(loading);
    return kvs.map((found) => (needsProvider(found) ? decrypt(found) : found));
  };
}

async function encrypt({ encryption, metrics }: EncryptedKvDeps, op: Op): Promise<Op> {
  const prefix = prefixOfPut(op);
  if (op.type !== 'put' || prefix === undefined) return op;
  const [provider] = encryption.providersAt(prefix);
  if (!provider || provider.prefix === '') return op;
  await provider.started;
  const { key, value } = op.request;
  const context = utf8(valueContext(fromUtf8(key)));
  const sealed = metrics.measure('to_storage', prefix, provider.prefix, () => provider.encrypt(value, context));
  return { ...op, request: { ...op.request, value: concatBytes([utf8(provider.prefix), sealed]) } };
}

async function write(
  kv: Kv,
  deps: EncryptedKvDeps,
  request: TxnRequest,
  prefix: string,
  options: Parameters<Kv['txn']>[1],
): Promise<TxnResponse> {
  for (;;) {
    const guard = await deps.encryption.guardAt(prefix);
    const success = await Promise.all((request.success ?? []).map((op) => encrypt(deps, op)));
    if (!guard) return await kv.txn({ ...request, success }, options);
    const answer = await kv.txn(guarded({ ...request, success }, guard), options);
    if (answer.succeeded) return answer;
    if (revisionIn(answer.responses.at(-1)) === guard.revision)
      return { ...answer, responses: answer.responses.slice(0, -1) };
    // The members have agreed on another key since.
    await deps.encryption.refresh();
  }
}

function prefixOfPut(op: Op): string | undefined {
  return op.type === 'put' ? prefixOfKey(fromUtf8(op.request.key)) : undefined;
}

/** Adds the guard last, so that other comparisons and answers keep their places. */
function guarded(request: TxnRequest, { key, revision }: RecordVersion): TxnRequest {
  return {
    compare: [...(request.compare ?? []), { key, target: 'mod', result: 'equal', value: revision }],
    ...(request.success && { success: request.success }),
    failure: [...(request.failure ?? []), { type: 'range', request: { key } }],
  };
}

function revisionIn(answer: OpResponse | undefined): number {
  return (answer?.type === 'range' && answer.response.kvs[0]?.modRevision) || 0;
}

import { withTimeout } from '@trireme/async';
import { type Bytes, concatBytes, fromUtf8, utf8 } from '@trireme/base';
import { historyPath } from '@trireme/history-client/wire';
import {
  createHistory,
  type History,
  type HistoryCipher,
  type HistoryFiles,
  type HistoryLimits,
  type HistoryPeer,
  type SegmentInfo,
} from '@trireme/history-recorder';
import { type HttpTransport, type Kv, type Logger, readBody, type Time } from '@trireme/ports';
import { livingMembers, type MemberAddress } from '../bootstrap/member-endpoints.ts';
import { decryptValue, loadKeys } from '../encryption/decrypt-value.ts';
import type { EncryptedStore } from '../encryption/encrypt-store.ts';
import type { TransformationMetrics } from '../encryption/transformation-metrics.ts';
import { valueContext } from '../encryption/value-context.ts';
import { originOf } from '../encryption/value-origin.ts';
import { createPause } from '../handlers/pause.ts';
import { prefixOfKey, registryPrefix } from '../store/keys.ts';
import type { ObjectFeed } from '../store/object-feed.ts';
import { StoredObject } from '../store/stored-object.ts';

export interface HistoryOptions extends HistoryFiles {
  readonly limits: HistoryLimits;
  /** Connects to the API of another member as an administrator. Absent: gaps are not filled. */
  readonly connectMember?: ((member: MemberAddress) => HttpTransport) | undefined;
}

export interface OpenHistoryDeps {
  /** Without decryption. */
  readonly kv: Kv;
  readonly time: Time;
  readonly logger: Logger;
  readonly encryption: EncryptedStore | undefined;
  readonly feed: ObjectFeed;
  readonly advertise: MemberAddress | undefined;
}

export function openHistory(deps: OpenHistoryDeps, { limits, connectMember, ...files }: HistoryOptions): History {
  const { kv, time, logger, encryption, advertise, feed } = deps;
  const peers = async (): Promise<readonly HistoryPeer[]> => {
    const others = (await livingMembers(kv)).filter(({ ip, name }) => ip !== advertise?.ip || name !== advertise.name);
    return connectMember
      ? others.map((member) => peerAt(time, member.name ?? member.ip, () => connectMember(member)))
      : [];
  };
  const cipher = encryption && cipherOf(encryption, feed);
  const cachedValue = (key: Uint8Array, revision: number): Uint8Array | undefined => {
    const stored = feed.objectAt(fromUtf8(key));
    // The caches have decrypted values.
    return stored?.revision === revision && !originOf(stored.raw) ? stored.raw : undefined;
  };
  return createHistory({ ...files, cachedValue, kv, time, logger, cipher, peers, pause: createPause(time) }, limits);
}

/** The metrics of transformations count those of the store only. */
const unmeasured: TransformationMetrics = { measure: (_direction, _resource, _provider, work) => work() };

function cipherOf(encryption: EncryptedStore, feed: ObjectFeed): HistoryCipher {
  const decrypt: HistoryCipher['decrypt'] = async (key, value) => {
    const prefix = prefixOfKey(key) ?? '';
    const providers = encryption.providersAt(prefix);
    await loadKeys(providers, value);
    try {
      return decryptValue(providers, { key, prefix, value }, unmeasured);
    } catch {
      return undefined;
    }
  };
  return {
    decrypt,
    cached(key, revision) {
      const stored = feed.objectAt(key);
      return stored?.revision === revision && originOf(stored.raw)?.type === 'encrypted' ? stored.raw : undefined;
    },
    keyOf(resource) {
      const [writer] = encryption.providersAt(`${registryPrefix}${resource}/`);
      return writer?.prefix && writer.writeKey ? `${writer.prefix}${writer.writeKey}` : '';
    },
    async encryptAgain(key, value) {
      const [writer] = encryption.providersAt(prefixOfKey(key) ?? '');
      if (!writer?.prefix) return value;
      const plain = value[0] === openBrace ? value : await decrypt(key, value);
      if (!plain || !encryption.isOutdated(new StoredObject(key, 0, plain))) return value;
      await writer.started;
      return concatBytes([utf8(writer.prefix), writer.encrypt(plain, utf8(valueContext(key)))]);
    },
  };
}

const openBrace = 123;
const peerTimeoutMs = 30_000;
const maxAnswerBytes = 4 * 2 ** 20;

export const segmentsName = 'segments';

function peerAt(time: Time, name: string, connect: () => HttpTransport): HistoryPeer {
  const get = async (query: string): Promise<Bytes> => {
    const transport = connect();
    const ask = async (signal: AbortSignal): Promise<Bytes> => {
      const path = `${historyPath}/${segmentsName}${query}`;
      const { status, body } = await transport.request({ method: 'GET', path, headers: {}, signal });
      const bytes = await readBody(body, maxAnswerBytes);
      if (status !== 200 || !bytes) throw new Error(`GET ${path}: status ${status}`);
      return bytes;
    };
    try {
      return await withTimeout(time, peerTimeoutMs, ask, () => {
        throw new Error(`${name} does not answer`);
      });
    } finally {
      await transport.close?.();
    }
  };
  return {
    name,
    segments: async () => JSON.parse(fromUtf8(await get(''))) as SegmentInfo[],
    read: ({ era, fromRevision }, offset) => get(`?era=${era}&fromRevision=${fromRevision}&offset=${offset}`),
  };
}

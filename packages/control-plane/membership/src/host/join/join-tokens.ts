import { fromUtf8, toBase64Url, utf8 } from '@trireme/base';
import { type Kv, type Op, prefixEnd, type Random } from '@trireme/ports';
import { type Ca, sha256Hex } from '../../secrets/pem.ts';
import {
  isSignedToken,
  type JoinRole,
  judgeToken,
  type ListedToken,
  type TokenRecord,
  type TokenRuling,
  tokenIdLength,
} from '../../tokens/token.ts';

export interface JoinTokens {
  check(role: JoinRole, secret: string): Promise<TokenRuling>;
  /** Returns the secret part of the new token. */
  create(request: { readonly role: JoinRole; readonly ttlMs: number; readonly description?: string }): Promise<string>;
  list(): Promise<readonly ListedToken[]>;
  /** Takes an id from `list`. False if there is no such token. */
  revoke(id: string): Promise<boolean>;
}

export interface JoinTokenDeps {
  readonly kv: Kv;
  readonly random: Random;
  readonly nowMs: () => number;
  /** The secrets of the tokens from the first release, which had them in the members' files only. */
  readonly first: Readonly<Record<JoinRole, string | undefined>>;
  /** The CAs whose owners may sign tokens for their own machine. */
  readonly cas: () => readonly Ca[];
}

const prefix = '/trireme/join-tokens/';
const startedKey = utf8('/trireme/join-tokens-started');
/** An expired token is listed for this time, so that a machine that uses it learns why it is refused. */
const keepExpiredMs = 7 * 86_400_000;

/** The join tokens of a cluster, kept in its store. */
export function createJoinTokens({ kv, random, nowMs, first, cas }: JoinTokenDeps): JoinTokens {
  let started: Promise<void> | undefined;
  const start = (): Promise<void> => {
    started ??= adoptFirstTokens(kv, first, nowMs()).catch((error: unknown) => {
      started = undefined;
      throw error;
    });
    return started;
  };
  const read = async (): Promise<readonly ListedToken[]> => {
    await start();
    const key = utf8(prefix);
    const { kvs } = await kv.range({ key, rangeEnd: prefixEnd(key) });
    return kvs.map((each) => ({
      id: fromUtf8(each.key).slice(prefix.length, prefix.length + tokenIdLength),
      ...(JSON.parse(fromUtf8(each.value)) as TokenRecord),
    }));
  };
  const remove = async (ids: readonly string[]): Promise<void> => {
    if (ids.length === 0) return;
    await kv.txn({ success: ids.map((id) => ({ type: 'delete-range', request: rangeOf(id) })) });
  };
  return {
    async check(role, secret) {
      if (cas().some((ca) => isSignedToken(ca, role, secret, nowMs()))) return 'valid';
      await start();
      const { kvs } = await kv.range({ key: keyOf(secret) });
      const record = kvs[0] && (JSON.parse(fromUtf8(kvs[0].value)) as TokenRecord);
      return judgeToken(record, role, nowMs());
    },
    async create({ role, ttlMs, description }) {
      const now = nowMs();
      const old = (await read()).filter(({ expiresMs = now }) => expiresMs + keepExpiredMs < now);
      await remove(old.map(({ id }) => id));
      const secret = toBase64Url(random.bytes(24));
      const record = { role, createdMs: now, expiresMs: now + ttlMs, ...(description ? { description } : {}) };
      await kv.txn({ success: [putToken(secret, record)] });
      return secret;
    },
    list: read,
    async revoke(id) {
      const found = (await read()).some((each) => each.id === id);
      if (found) await remove([id]);
      return found;
    },
  };
}

/** Registers the tokens of the first release once, so that they stay valid and a revoked token stays revoked. */
async function adoptFirstTokens(kv: Kv, first: JoinTokenDeps['first'], createdMs: number): Promise<void> {
  const tokens = (['server', 'agent'] as const).flatMap((role) => {
    const secret = first[role];
    return secret ? [putToken(secret, { role, createdMs, description: 'from an older version' })] : [];
  });
  await kv.txn({
    compare: [{ key: startedKey, target: 'version', result: 'equal', value: 0 }],
    success: [{ type: 'put', request: { key: startedKey, value: utf8('1') } }, ...tokens],
  });
}

function putToken(secret: string, record: TokenRecord): Op {
  return { type: 'put', request: { key: keyOf(secret), value: utf8(JSON.stringify(record)) } };
}

function keyOf(secret: string): Uint8Array {
  return utf8(`${prefix}${sha256Hex(secret)}`);
}

function rangeOf(id: string): { readonly key: Uint8Array; readonly rangeEnd: Uint8Array } {
  const key = utf8(`${prefix}${id}`);
  return { key, rangeEnd: prefixEnd(key) };
}

import { emptyBytes } from '@trireme/base';
import {
  headerToMessage,
  type LockRequestMessage,
  ownBytes,
  toBigInt,
  type UnlockRequestMessage,
} from '../mapping/index.ts';
import type { Access } from './access.ts';
import { plainFailure, type RpcMethod, unary } from './rpc.ts';
import { SessionExpired, waitInLine } from './waiting-line.ts';

/** The lock service, for clients whose library has no locks. The lock is the key in the answer; deleting it unlocks. */
export function lockMethods({ kvOf }: Pick<Access, 'kvOf'>): readonly RpcMethod[] {
  return [
    unary('/v3lockpb.Lock/Lock', async ({ name, lease }: LockRequestMessage, signal, caller) => {
      const request = { name: ownBytes(name), lease: toBigInt(lease), value: emptyBytes };
      const { key, header } = await waitInLine(kvOf(caller), request, signal).catch((error: unknown) => {
        throw plainFailure(error instanceof SessionExpired ? 'mutex: session is expired' : error);
      });
      return { header: headerToMessage(header), key };
    }),
    unary('/v3lockpb.Lock/Unlock', async ({ key }: UnlockRequestMessage, signal, caller) => {
      const deletion = { type: 'delete-range', request: { key: ownBytes(key) } } as const;
      const { header } = await kvOf(caller)
        .txn({ success: [deletion] }, { signal })
        .catch((error: unknown) => {
          throw plainFailure(error);
        });
      return { header: headerToMessage(header) };
    }),
  ];
}

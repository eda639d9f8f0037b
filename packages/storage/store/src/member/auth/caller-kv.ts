import type { WatchResponse, WatchStream } from '@trireme/ports';
import { type CallOptions, type Kv, StoreAuthError, type StoreCaller } from '@trireme/ports';
import {
  checkRange as checkAccess,
  checkAdmin,
  checkIdentified,
  checkLease,
  checkTxnAccess,
} from '../../auth/index.ts';
import { checkRange, checkTxn } from '../../mvcc/index.ts';
import type { Core } from '../core.ts';
import type { ReadBarrier } from '../reads/index.ts';
import { isReadOnly } from '../replica/index.ts';

export interface CallerKvDeps {
  /** The store without limits. */
  readonly kv: Kv;
  /** Writes whose permissions every member checks when it applies them. */
  readonly writesOf: (caller: StoreCaller) => Pick<Kv, 'txn' | 'leaseGrant' | 'leaseRevoke'>;
  readonly barrier: Pick<ReadBarrier, 'wait'>;
}

/**
 * The store as a caller may use it. Reads are checked here, after this member has applied everything acknowledged before the call,
 * changes of permissions included.
 */
export function createCallerKv(
  { replica, options }: Pick<Core, 'replica' | 'options'>,
  { kv, writesOf, barrier }: CallerKvDeps,
  identify: () => Promise<StoreCaller>,
): Kv {
  const state = () => replica.accessControl.state;
  const leaseOf = (id: bigint) => replica.space.leases.get(id);
  const identified = async (): Promise<StoreCaller> => {
    const caller = await identify();
    checkIdentified(state(), caller);
    return caller;
  };
  /** Reads, and refuses the answer if permissions have changed meanwhile. */
  const whileUnchanged = async <T>(read: () => Promise<T>): Promise<T> => {
    const before = state();
    const answer = await read();
    if (before.revision === state().revision && before.isEnabled === state().isEnabled) return answer;
    throw new StoreAuthError('old-auth-revision', 'Users or roles have changed during the read. Try again.');
  };

  return {
    async range(request, callOptions) {
      checkRange(request);
      if (!request.serializable) await barrier.wait(callOptions?.signal);
      const caller = await identify();
      checkAccess(state(), caller, request, 'read');
      return whileUnchanged(() => kv.range({ ...request, serializable: true }, callOptions));
    },
    async txn(request, callOptions) {
      checkTxn(request, options.maxTxnOps);
      if (!isReadOnly(request)) return writesOf(await identify()).txn(request, callOptions);
      await barrier.wait(callOptions?.signal);
      const caller = await identify();
      checkTxnAccess(state(), caller, request, replica.space.leases);
      return whileUnchanged(() => kv.txn(request, callOptions));
    },
    watch: (request) =>
      watchWhenAllowed(
        () => kv.watch(request),
        async () => checkAccess(state(), await identify(), request, 'read'),
      ),
    leaseGrant: async (request, callOptions) => writesOf(await identified()).leaseGrant(request, callOptions),
    leaseRevoke: async (id, callOptions) => writesOf(await identified()).leaseRevoke(id, callOptions),
    async leaseKeepAlive(id, callOptions) {
      checkLease(state(), await identified(), leaseOf(id), 'write');
      return kv.leaseKeepAlive(id, callOptions);
    },
    async leaseTimeToLive(id, callOptions) {
      const caller = await identified();
      if (!callOptions?.keys) return kv.leaseTimeToLive(id, callOptions);
      checkLease(state(), caller, leaseOf(id), 'read');
      return whileUnchanged(() => kv.leaseTimeToLive(id, callOptions));
    },
    async leases(callOptions) {
      const caller = await identified();
      const ids = await whileUnchanged(() => kv.leases(callOptions));
      for (const id of ids) checkLease(state(), caller, leaseOf(id), 'read');
      return ids;
    },
    async compact(revision, callOptions) {
      checkAdmin(state(), await identify());
      return kv.compact(revision, callOptions);
    },
    status: (callOptions?: CallOptions) => kv.status(callOptions),
  };
}

/** A watch that starts when its reader asks for the first response and `check` has passed. Else the reader gets its error. */
function watchWhenAllowed(open: () => WatchStream, check: () => Promise<void>): WatchStream {
  let stream: WatchStream | undefined;
  let isCancelled = false;
  let wantsProgress = false;
  const responses = async function* (): AsyncGenerator<WatchResponse> {
    await check();
    if (isCancelled) return;
    stream = open();
    if (wantsProgress) stream.requestProgress();
    yield* stream;
  };
  return {
    cancel() {
      isCancelled = true;
      stream?.cancel();
    },
    requestProgress() {
      if (stream) stream.requestProgress();
      else wantsProgress = true;
    },
    [Symbol.asyncIterator]: responses,
  };
}

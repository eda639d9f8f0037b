import { headerToMessage } from '../mapping/index.ts';
import { type RpcMethod, streams, unimplemented } from './rpc.ts';
import { headerOf, type ServiceDeps } from './service-deps.ts';

/** Below the message limit of every client, and small enough to have many in flight. */
const blobBytes = 64 * 1024;

/** Streams the store as a file: a database in etcd's format, then its checksum. */
export function snapshotMethods({ kv, member, version }: ServiceDeps): readonly RpcMethod[] {
  return [
    streams('/etcdserverpb.Maintenance/Snapshot', async (_requests, send, signal) => {
      const snapshot = await (member?.snapshot?.({ signal }) ?? unimplemented('cannot be copied here'));
      const header = headerToMessage({ ...(await headerOf(kv)), revision: snapshot.revision });
      let remaining = snapshot.sizeBytes;
      for await (const piece of snapshot.pieces) {
        for (let at = 0; at < piece.length; at += blobBytes) {
          const blob = piece.subarray(at, at + blobBytes);
          remaining -= blob.length;
          // Rejects if the caller has left. Then the loop ends and releases the copy.
          await send({ header, remainingBytes: remaining, blob, version });
        }
      }
    }),
  ];
}

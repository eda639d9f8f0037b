import type { Socket } from 'node:net';
import { limits } from '../limits.ts';

const recordHeadBytes = 5;
const handshakeRecord = 22;

/**
 * Reads the server name from the first TLS record of a connection, and puts the bytes back. The name is in lower case, and ''
 * if the record has none. `onName` is not called for a connection that closes or stays silent.
 */
export function peekServerName(socket: Socket, onName: (name: string) => void): void {
  const limit = setTimeout(() => socket.destroy(), limits.handshakeMs);
  socket.once('close', () => clearTimeout(limit));
  let received = Buffer.alloc(0);
  const read = (): void => {
    for (let part = socket.read(); part; part = socket.read()) received = Buffer.concat([received, part]);
    if (received.length < recordHeadBytes) return;
    const end = recordHeadBytes + (received[0] === handshakeRecord ? received.readUInt16BE(3) : 0);
    if (received.length < end) return;
    clearTimeout(limit);
    socket.off('readable', read);
    socket.unshift(received);
    onName(serverNameOf(received.subarray(recordHeadBytes, end)));
  };
  socket.on('readable', read);
}

/** RFC 8446, 4.1.2, and RFC 6066, 3. */
function serverNameOf(hello: Buffer): string {
  try {
    // After the type, the length, the version and the random bytes come the session, the ciphers and the compressions.
    let at = 38;
    for (const lengthBytes of [1, 2, 1]) at += lengthBytes + hello.readUIntBE(at, lengthBytes);
    for (at += 2; hello.readUInt16BE(at) !== 0; ) at += 4 + hello.readUInt16BE(at + 2);
    return hello.toString('latin1', at + 9, at + 9 + hello.readUInt16BE(at + 7)).toLowerCase();
  } catch {
    // The record ended before a name.
    return '';
  }
}

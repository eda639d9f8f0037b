import { connect, type Socket } from 'node:net';
import type { HttpEndpoint } from '@trireme/http-routing';

/** All sockets read into this buffer. By default, each read allocates 64 KiB and frees them again. */
const received = Buffer.allocUnsafeSlow(64 * 1024);

/**
 * Opens a connection whose data goes to `onData`, past the stream of the socket, which has no events 'data'. `onData` may keep
 * the bytes. If it returns false, the socket stops reading until `resume` or `read`.
 */
export function connectEndpoint({ address, port }: HttpEndpoint, onData: (bytes: Buffer) => boolean): Socket {
  const callback = (length: number): boolean => {
    const bytes = Buffer.allocUnsafe(length);
    received.copy(bytes, 0, 0, length);
    return onData(bytes);
  };
  return connect({
    host: address,
    port,
    noDelay: true,
    keepAlive: true,
    keepAliveInitialDelay: 30_000,
    onread: { buffer: received, callback },
  });
}

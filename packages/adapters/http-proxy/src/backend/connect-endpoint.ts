import { connect, type Socket } from 'node:net';
import { type ConnectionOptions, connect as connectTls } from 'node:tls';
import type { HttpEndpoint } from '@trireme/http-routing';

/** All sockets read into this buffer. Otherwise Node.js would allocate 64 KiB for each read. */
const received = Buffer.allocUnsafeSlow(64 * 1024);

/**
 * Opens a connection that passes its data to `onData` and emits no 'data' events. `onData` gets a copy, which it may
 * keep. If it returns false, the socket stops reading until `resume` or `read`.
 */
export function connectEndpoint(
  { address, port, source }: HttpEndpoint,
  tls: ConnectionOptions | undefined,
  onData: (bytes: Buffer) => boolean,
): Socket {
  const callback = (length: number): boolean => {
    const bytes = Buffer.allocUnsafe(length);
    received.copy(bytes, 0, 0, length);
    return onData(bytes);
  };
  const options = {
    host: address,
    port,
    ...(source && { localAddress: source }),
    noDelay: true,
    keepAlive: true,
    keepAliveInitialDelay: 30_000,
    onread: { buffer: received, callback },
  };
  return tls ? connectTls({ ...options, ...tls }).setNoDelay(true) : connect(options);
}

import { emptyBytes } from '@trireme/base';
import type { ByteStream, Headers, HttpResponse } from '@trireme/ports';
import type { WebSocketConnection } from './websocket-connection.ts';

/** The headers of a request for a TCP tunnel. After the answer 101, the connection carries the bytes of the tunnel unframed. */
export const tcpTunnelUpgrade: Headers = { connection: 'Upgrade', upgrade: 'tcp' };

/** A byte stream over binary messages. The boundaries of messages have no meaning. */
export function createWebSocketTunnel(connection: WebSocketConnection): ByteStream {
  let open = true;
  const close = (code: number): void => {
    open = false;
    void connection.close(code);
  };
  return {
    incoming: connection.messages,
    write: (bytes) => (open ? connection.send(bytes) : Promise.reject(new Error('write: the tunnel has been closed'))),
    end: () => close(1000),
    destroy: () => close(1006),
  };
}

/** The answer that opens a TCP tunnel. `onStream` gets the client's side. */
export function acceptTcpTunnel(onStream: (client: ByteStream) => void): HttpResponse {
  return { status: 101, headers: tcpTunnelUpgrade, body: emptyBytes, onUpgrade: onStream };
}

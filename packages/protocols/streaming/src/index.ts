/**
 * The server side of `kubectl exec`, `attach`, `cp` and `port-forward`: SPDY/3.1, WebSocket channels and SPDY over WebSocket,
 * for clients from 1.27 on. The package does no I/O. Connections are byte streams from the HTTP port, and the command or
 * the forwarded port is a function. It also has the client side that servers need: a connection to a port of a pod, and
 * HTTP/1.1 over any byte stream.
 *
 * @example
 * import { servePortForward, serveRemoteCommand } from '@trireme/streaming';
 * import { utf8 } from '@trireme/base';
 *
 * const exec = { kind: 'exec', stdin: true, stdout: true, stderr: true, tty: false } as const;
 * const response = serveRemoteCommand({ time }, request, exec, async (remote) => {
 *   for await (const bytes of remote.stdin) await remote.write('stdout', bytes);
 *   return 0;
 * });
 */

export { exchangeHttp1 } from './http1/http1-exchange.ts';
export { joinStreams } from './join-streams.ts';
export { connectForwardedPort, portForwardUpgrade } from './port-forward/connect-forwarded-port.ts';
export { servePortForward } from './port-forward/serve-port-forward.ts';
export type { CommandChannels, CommandStreams } from './remote-command/command-channels.ts';
export { type CommandStatus, failureStatus } from './remote-command/command-status.ts';
export { type RemoteCommand, serveRemoteCommand } from './remote-command/serve-remote-command.ts';
export { createWebSocketChannels } from './remote-command/websocket-channels.ts';
export { createSpdyConnection } from './spdy/connection.ts';
export type { SpdyStream } from './spdy/spdy-stream.ts';
export { answerUpgrade, wantedUpgrade } from './upgrade.ts';
export { type Message, serveMessages } from './websocket/serve-messages.ts';
export { acceptKey, createWebSocketConnection } from './websocket/websocket-connection.ts';
export { createFrameDecoder, encodeFrame, opcodes } from './websocket/websocket-frames.ts';
export { acceptTcpTunnel, createWebSocketTunnel, tcpTunnelUpgrade } from './websocket/websocket-tunnel.ts';

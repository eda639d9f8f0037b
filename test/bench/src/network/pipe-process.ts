/**
 * The least that a proxy on Node.js can do: pipe-process.ts HOST HTTP_PORT HTTPS_PORT PEM ENDPOINT_HOST ENDPOINT_PORT. It copies bytes
 * without reading them, and writes once for each turn of the event loop, as the data path does.
 */
import { readFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';

const [host, http, https, pemFile = '', endpointHost = '', endpointPort] = process.argv.slice(2);
const buffer = Buffer.alloc(65_536);
const due: (readonly [Socket, string])[] = [];

function send(socket: Socket, text: string): true {
  if (due.push([socket, text]) === 1) setImmediate(flush);
  return true;
}

function flush(): void {
  for (const [socket, text] of due.splice(0)) socket.write(text, 'latin1');
}

function serve(client: Socket): void {
  const onread = { buffer, callback: (length: number) => send(client, buffer.toString('latin1', 0, length)) };
  const endpoint = connect({ host: endpointHost, port: Number(endpointPort), noDelay: true, onread });
  client.on('data', (bytes) => send(endpoint, bytes.toString('latin1')));
  client.on('error', () => undefined).on('close', () => endpoint.destroy());
  endpoint.on('error', () => undefined).on('close', () => setImmediate(() => client.end()));
}

const pem = readFileSync(pemFile);
createServer({ noDelay: true }, serve).listen({ host, port: Number(http), reusePort: true });
createTlsServer({ noDelay: true, cert: pem, key: pem }, serve).listen({ host, port: Number(https), reusePort: true });

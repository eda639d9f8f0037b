import type { Socket } from 'node:net';
import type { HttpBackend, HttpRouting, PortState } from '@trireme/http-routing';

/** From `proxy` to `http-proxy`. Each connection begins with 'hello', whose form must stay the same in all versions. */
export type HttpProxyRequest =
  | { readonly type: 'hello'; readonly revision: string }
  | { readonly type: 'access-log'; readonly isOn: boolean }
  | { readonly type: 'egress'; readonly isOn: boolean }
  | { readonly type: 'backends'; readonly backends: readonly (readonly [key: string, backend: HttpBackend])[] }
  | { readonly type: 'route'; readonly id: number; readonly routing: HttpRouting };

/** The answer to 'route'. */
export interface HttpProxyAnswer {
  readonly id: number;
  readonly states: readonly PortState[];
}

/** A message is one line of JSON. */
export function writeMessage(socket: Socket, message: HttpProxyRequest | HttpProxyAnswer): void {
  socket.write(`${JSON.stringify(message)}\n`);
}

/** Ends with the connection, and throws if that fails. Drops the incomplete last line of a process that was killed. */
export async function* readMessages<T extends HttpProxyRequest | HttpProxyAnswer>(socket: Socket): AsyncGenerator<T> {
  let begun = '';
  for await (const chunk of socket.setEncoding('utf8')) {
    const [first, ...others] = String(chunk).split('\n');
    const lines = [begun + first, ...others];
    begun = lines.pop() ?? '';
    for (const line of lines) yield JSON.parse(line) as T;
  }
}

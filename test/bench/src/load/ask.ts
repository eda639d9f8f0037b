import { originOf } from './api-requests.ts';
import type { Connection, Endpoint } from './connection.ts';
import { createRequestTemplate } from './template.ts';

/** Makes one request with a JSON body and returns its status. Rejects if the connection fails. */
export function ask(
  connection: Connection,
  endpoint: Endpoint,
  method: 'GET' | 'POST' | 'PATCH' | 'DELETE',
  path: string,
  body?: object,
): Promise<number> {
  const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
  const headers = { accept: 'application/json', 'content-type': type, 'user-agent': 'bench' };
  const bytes = body && Buffer.from(JSON.stringify(body));
  return new Promise((resolve, reject) => {
    connection.start({
      isPlain: true,
      template: createRequestTemplate({ ...originOf(endpoint), method, path, headers, body: bytes }),
      fill: () => undefined,
      onMessage: () => undefined,
      onEnd: (status, message) => (status < 100 ? reject(new Error(`${method} ${path}: ${message}`)) : resolve(status)),
    });
    connection.flush();
  });
}

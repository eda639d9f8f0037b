import { once } from 'node:events';
import { type IncomingMessage, request as plainRequest } from 'node:http';
import { type RequestOptions, request as tlsRequest } from 'node:https';
import { text } from 'node:stream/consumers';

/** Uses TLS if `ca` is set, and a new connection unless `agent` is set. Throws if the status is not 200. */
export async function requestPage(options: RequestOptions): Promise<string> {
  const request = options.ca === undefined ? plainRequest : tlsRequest;
  const sent = request({ agent: false, signal: AbortSignal.timeout(30_000), ...options }).end();
  // An error during the body also fails the reading below.
  sent.on('error', () => undefined);
  const [answer] = (await once(sent, 'response')) as [IncomingMessage];
  const page = await text(answer);
  if (answer.statusCode !== 200) throw new Error(`${answer.statusCode} ${page}`);
  return page;
}

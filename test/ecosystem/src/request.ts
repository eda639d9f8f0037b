import { once } from 'node:events';
import { get as getHttp, type IncomingMessage } from 'node:http';
import { get as getHttps } from 'node:https';
import { text } from 'node:stream/consumers';

interface RequestOptions {
  /** The only CA to trust, as PEM. */
  readonly ca?: string;
  /** `USER:PASSWORD`. */
  readonly auth?: string;
  /** A client certificate and its key, as PEM. */
  readonly cert?: string;
  readonly key?: string;
  /** Default: GET. */
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** Gets `url` from `address`, as if the URL's host had that address. */
export async function request(address: string, url: string, options: RequestOptions = {}) {
  const { protocol, host, hostname, port, pathname, search } = new URL(url);
  const sent = (protocol === 'https:' ? getHttps : getHttp)({
    ...options,
    host: address,
    port,
    path: pathname + search,
    headers: { host, ...options.headers },
    servername: hostname,
    agent: false,
    signal: AbortSignal.timeout(10_000),
  });
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  return { status: response.statusCode, headers: response.headers, body: await text(response) };
}

import { type HttpRequest, type HttpResponse, type HttpTransport, readBody } from '@trireme/ports';
import { resolveReference } from './urls.ts';

const redirects = [301, 302, 303, 307, 308];
/** As in Go. */
const mostRequests = 10;

/**
 * Sends a GET request to the URL and follows redirects. Each server gets the same headers, so they must hold no credentials.
 * Rejects if a redirect leaves HTTPS. `connect` returns the transport for the origin of a URL.
 */
export async function followRedirects(
  connect: (url: URL) => HttpTransport,
  from: string,
  request: Omit<HttpRequest, 'method' | 'path' | 'body'>,
): Promise<HttpResponse> {
  let url = new URL(from);
  for (let count = 0; count < mostRequests; count++) {
    const response = await connect(url).request({ ...request, method: 'GET', path: `${url.pathname}${url.search}` });
    const { location } = response.headers;
    if (!redirects.includes(response.status) || location === undefined) return response;
    await readBody(response.body, 4096);
    const next = resolveReference(location, url.href);
    if (!next) throw new Error(`get ${from}: it redirects to ${location}, which is no URL`);
    if (next.protocol !== 'https:' && next.protocol !== url.protocol)
      throw new Error(`get ${from}: it redirects to ${next.href}, which is not HTTPS`);
    url = next;
  }
  throw new Error(`get ${from}: stopped after ${mostRequests} redirects`);
}

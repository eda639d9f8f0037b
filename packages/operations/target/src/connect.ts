import { readFileSync } from 'node:fs';
import { type KubeconfigContext, pluginCredentials, readKubeconfig } from '@trireme/adapter-credentials';
import { createHttpsTransport } from '@trireme/adapter-http';
import { createSystemTime } from '@trireme/adapter-system';
import { CodedError, hasCode, messageOf } from '@trireme/base';
import { isRefusal, type JsonRequest, requestJson } from '@trireme/client';
import { type HttpTransport, sleep } from '@trireme/ports';
import type { Target } from './target.ts';

/** Of several members some can be down, and the next one is tried after this time. */
const memberConnectTimeoutMs = 1000;
const patienceMs = 15_000;
const retryMs = 300;

/** The address and the credentials with which a command acts. Throws if they cannot be read. */
export function accessOf({ name, login, keeper, kubeconfig, urls }: Target): KubeconfigContext {
  if (login) return login;
  const read = (file: 'ca' | 'cert' | 'key'): string => readFileSync(keeper?.adminFiles[file] ?? '', 'utf8');
  const { ca, cert, key } = keeper
    ? { ca: read('ca'), cert: read('cert'), key: read('key') }
    : readKubeconfig(kubeconfig, name);
  const [url = ''] = urls;
  return { name, url, tls: { ca, cert, key }, authorization: undefined, namespace: undefined, cluster: {}, user: {} };
}

/** The URL of the API for clients. */
export function serverOf(target: Target): string {
  return target.urls[0] ?? accessOf(target).url;
}

/** Connects to the cluster, or to the first of the members at `urls` that answers. The caller closes the transport. */
export function connect(target: Target, urls?: readonly string[], timeoutMs?: number): HttpTransport {
  const access = accessOf(target);
  const { url, tls, authorization, cluster, user } = access;
  const { pathname, protocol } = new URL(url);
  const unsupported =
    protocol === 'https:' ? ['proxy-url', 'auth-provider', 'as'].find((field) => cluster[field] || user[field]) : url;
  if (unsupported) {
    throw new CodedError(
      'bad-kubeconfig',
      `read ${target.kubeconfig}: "${unsupported}" is not supported. Use a context that connects directly over HTTPS, with a certificate, a token or an exec plugin`,
    );
  }
  const credentials = pluginCredentials(target.kubeconfig, access);
  // A login can take minutes, so it must not count against the time limit of a request.
  credentials();
  const open = (endpoints: readonly string[], areMembers: boolean): HttpTransport => {
    const https = createHttpsTransport({
      endpoints: endpoints.map((each) => new URL(each).origin),
      connectTimeoutMs: timeoutMs ?? (areMembers ? memberConnectTimeoutMs : undefined),
      token: () => credentials().token,
      tls() {
        const { clientCertificateData: cert = tls.cert, clientKeyData: key = tls.key } = credentials();
        return { ...tls, cert, key };
      },
    });
    // Gateways serve several clusters, each below a path.
    const prefix = endpoints === target.spareUrls ? '' : pathname.replace(/\/$/, '');
    const request: HttpTransport['request'] = (sent) =>
      https.request({
        ...sent,
        path: `${prefix}${sent.path}`,
        headers: { ...sent.headers, ...(authorization && { authorization }) },
      });
    return { ...https, request };
  };
  if (urls) return open(urls, true);
  const own = open(target.urls, target.urls.length > 1);
  const notice = `${url} of $KUBECONFIG does not answer. Using another member of the same cluster, which this machine knows.`;
  return target.spareUrls?.length ? withSpare(own, open(target.spareUrls, true), notice) : own;
}

/** Only a request that no server has received goes to the other transport. */
function withSpare(own: HttpTransport, spare: HttpTransport, notice: string): HttpTransport {
  let current = own;
  return {
    request(sent) {
      const [first, second] = current === own ? [own, spare] : [spare, own];
      return first.request(sent).catch(async (error: unknown) => {
        if (!hasCode(error, 'unreachable')) throw error;
        const response = await second
          .request(sent)
          .catch((next: unknown) => Promise.reject(hasCode(next, 'unreachable') ? error : next));
        if (current === own && second === spare) process.stderr.write(`${notice}\n`);
        current = second;
        return response;
      });
    },
    close: async () => void (await Promise.all([own.close?.(), spare.close?.()])),
  };
}

/** Connects, and closes the connection when `work` has ended. */
export async function withTransport<T>(
  target: Target,
  work: (transport: HttpTransport) => Promise<T>,
  urls?: readonly string[],
): Promise<T> {
  const transport = connect(target, urls);
  try {
    return await work(transport);
  } finally {
    await transport.close?.();
  }
}

/** Repeats a request for some seconds, for a cluster that is starting. Throws a refusal at once, and 'not-ready' in the end. */
export function askCluster<Answer>(
  target: Target,
  request: JsonRequest & { readonly what: string },
  urls?: readonly string[],
): Promise<Answer> {
  const time = createSystemTime();
  const deadlineMs = time.monotonic() + patienceMs;
  const repeat = async (transport: HttpTransport): Promise<Answer> => {
    for (; ; await sleep(time, retryMs)) {
      try {
        return await requestJson<Answer>(transport, { ...request, signal: AbortSignal.timeout(patienceMs) });
      } catch (error) {
        if (isRefusal(error)) throw error;
        if (time.monotonic() <= deadlineMs) continue;
        const why = `${request.what}: no member of ${target.name} is ready (${messageOf(error)})`;
        throw new CodedError('not-ready', `${why}. See ./trireme status, or the log of the server`);
      }
    }
  };
  return withTransport(target, repeat, urls);
}

import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { resolveReference, urlAt } from '@trireme/async';
import { dialFailure, getOwn, hostPort, setOwn } from '@trireme/base';
import { kubernetesMinor } from '@trireme/base/kubernetes-release';
import type { HttpProbe, ProbeOutcome } from '@trireme/ports';

const maxRedirects = 10;
const maxBodyBytes = 10 * 1024;

/** Sends one GET request, and follows redirects to the same host. */
export async function probeHttp(probe: HttpProbe): Promise<ProbeOutcome> {
  const deadlineMs = performance.now() + probe.timeoutMs;
  let url = urlOf(probe);
  for (let redirects = 0; ; redirects++) {
    const leftMs = deadlineMs - performance.now();
    const answer = leftMs > 0 ? await get(url, probe, leftMs) : timedOut(url);
    if ('result' in answer) return answer;
    const { status, location, body } = answer;
    if (status >= 300 && status < 400) {
      const next = location ? resolveReference(location, url.href) : url;
      if (!next || !/^https?:$/.test(next.protocol)) {
        return { result: 'failure', output: `Get "${url.href}": failed to follow Location header "${location}"` };
      }
      // Upstream counts a redirect to another host as success.
      if (!location || next.hostname !== url.hostname) {
        return { result: 'success', output: body, warning: `Probe terminated redirects, Response body: ${body}` };
      }
      if (redirects >= maxRedirects) {
        return { result: 'failure', output: `Get "${next.href}": stopped after 10 redirects` };
      }
      url = next;
      continue;
    }
    if (status >= 200 && status < 300) return { result: 'success', output: body };
    return { result: 'failure', output: `HTTP probe failed with statuscode: ${status}` };
  }
}

/** As upstream, a scheme and a host at the start of the path are dropped. */
function urlOf({ scheme, host, port, path }: HttpProbe): URL {
  return urlAt(`${scheme}://${hostPort(host, port)}`, path.replace(/^([a-z][a-z\d+.-]*:)?\/\/[^/?#]+/i, ''));
}

interface Answer {
  readonly status: number;
  readonly location: string | undefined;
  readonly body: string;
}

function get(url: URL, probe: HttpProbe, timeoutMs: number): Promise<Answer | ProbeOutcome> {
  return new Promise((resolve) => {
    const send = url.protocol === 'https:' ? httpsRequest : httpRequest;
    // The probe connects by address, which the certificate of a pod does not name.
    const request = send(url, { headers: headersOf(probe), agent: false, rejectUnauthorized: false });
    const finish = (answer: Answer | ProbeOutcome): void => {
      clearTimeout(timer);
      probe.signal?.removeEventListener('abort', onAbort);
      resolve(answer);
      request.destroy();
    };
    const onAbort = (): void => finish({ result: 'failure', output: `Get "${url.href}": context canceled` });
    const timer = setTimeout(() => finish(timedOut(url)), timeoutMs);
    probe.signal?.addEventListener('abort', onAbort);
    request.on('error', (error) => {
      finish({ result: 'failure', output: `Get "${url.href}": ${dialFailure(error, url.hostname, portOf(url))}` });
    });
    request.on('response', (response) => readAnswer(response, finish));
    request.end();
  });
}

function readAnswer(response: IncomingMessage, finish: (answer: Answer) => void): void {
  const parts: Buffer[] = [];
  let size = 0;
  const done = (): void =>
    finish({
      status: response.statusCode ?? 0,
      location: response.headers.location,
      body: Buffer.concat(parts).subarray(0, maxBodyBytes).toString('utf8'),
    });
  response.on('data', (part: Buffer) => {
    parts.push(part);
    size += part.length;
    if (size >= maxBodyBytes) done();
  });
  response.on('end', done);
  response.on('error', done);
}

function headersOf({ headers }: HttpProbe): Record<string, string | string[]> {
  const result: Record<string, string | string[]> = { 'user-agent': `kube-probe/1.${kubernetesMinor}`, accept: '*/*' };
  const given = new Set<string>();
  for (const { name, value } of headers) {
    const key = name.toLowerCase();
    const before = given.has(key) ? getOwn(result, key) : undefined;
    given.add(key);
    setOwn(result, key, before === undefined ? value : [before, value].flat());
  }
  return result;
}

function portOf(url: URL): number {
  return Number(url.port) || (url.protocol === 'https:' ? 443 : 80);
}

function timedOut(url: URL): ProbeOutcome {
  const why = 'context deadline exceeded (Client.Timeout exceeded while awaiting headers)';
  return { result: 'failure', output: `Get "${url.href}": ${why}` };
}

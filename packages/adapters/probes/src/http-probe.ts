import { resolveReference } from '@trireme/async';
import { fitsInHeader, hostPort, toHeaderValue } from '@trireme/base';
import { kubernetesMinor } from '@trireme/base/kubernetes-release';
import { type Fields, fieldLines, fieldOf, isToken } from '@trireme/http1';
import type { HttpProbe, ProbeOutcome } from '@trireme/ports';
import { sendHead } from './send-head.ts';

const maxRequests = 10;
const redirects = [301, 302, 303, 307, 308];

/** The parts of a request that a redirect can change. The host is not one of them. */
type Step = Pick<HttpProbe, 'scheme' | 'port' | 'path' | 'headers'>;

/** Sends one GET request, and follows redirects to the same host. */
export async function probeHttp(probe: HttpProbe): Promise<ProbeOutcome> {
  const { host, signal } = probe;
  const deadlineMs = performance.now() + probe.timeoutMs;
  let step: Step = { ...probe, path: escaped(toHeaderValue(probe.path.replace(/^\/?/, '/'))) };
  const url = (): string => `${step.scheme}://${hostPort(host, step.port)}${step.path}`;
  const failure = (cause: string): ProbeOutcome => ({ result: 'failure', output: `Get "${url()}": ${cause}` });
  const wrong = probe.headers.find(({ name, value }) => !isToken(name) || !fitsInHeader(value));
  if (wrong) return failure(`net/http: invalid header field value for ${JSON.stringify(wrong.name)}`);
  for (let count = 1; ; count++) {
    const fields = fieldsOf(step, host);
    const target = { host, port: step.port, timeoutMs: deadlineMs - performance.now(), signal };
    // Servers with several hosts choose their certificate by this name.
    const tls = step.scheme === 'https' ? { name: fields[0]?.[1].replace(/:\d+$/, '') ?? '' } : undefined;
    const answer = await sendHead(target, tls, `GET ${step.path} HTTP/1.1\r\n${fieldLines(fields)}\r\n`);
    if ('problem' in answer) return { ...failure(answer.problem), ...(answer.lacksTls && { lacksTls: true }) };
    const { status, body } = answer;
    const location = redirects.includes(status) ? fieldOf(answer.fields, 'location') : undefined;
    if (!location) return outcomeOf(status, body);
    const next = resolveReference(escaped(location), url());
    if (!next || !/^https?:$/.test(next.protocol)) return failure(`failed to follow Location header "${location}"`);
    // Upstream counts a redirect to another host as success.
    if (next.hostname !== URL.parse(url())?.hostname) return outcomeOf(status, body);
    if (count >= maxRequests) return failure(`stopped after ${maxRequests} redirects`);
    const scheme = next.protocol === 'https:' ? 'https' : 'http';
    step = {
      scheme,
      port: Number(next.port || (scheme === 'https' ? 443 : 80)),
      path: `${next.pathname}${next.search}`,
      // As in Go, the header Host of the probe lasts until a redirect names a whole URL.
      headers: step.headers.filter(({ name }) => name.toLowerCase() !== 'host' || !URL.canParse(location)),
    };
  }
}

function outcomeOf(status: number, body: string): ProbeOutcome {
  if (status < 200 || status >= 400)
    return { result: 'failure', output: `HTTP probe failed with statuscode: ${status}`, status, page: body };
  const warning = status >= 300 ? `Probe terminated redirects, Response body: ${body}` : undefined;
  return { result: 'success', output: body, status, ...(warning && { warning }) };
}

/** Escapes the bytes that cannot stand in a request line. */
function escaped(bytes: string): string {
  return bytes.replaceAll(/[^!-~]/g, (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`);
}

/** A probe has no body, whatever its headers say. */
const notCopied = ['Host', 'Content-Length', 'Transfer-Encoding', 'Trailer'];

/** The headers as Go sends them, with Host first. Servers that are scripts often know only this spelling of the names. */
function fieldsOf({ headers, port }: Step, host: string): Fields {
  const spelled = (name: string): string => name.toLowerCase().replaceAll(/(?<=^|-)[a-z]/g, (a) => a.toUpperCase());
  const given: Fields = headers.map(({ name, value }) => [spelled(name), toHeaderValue(value)]);
  const first = (name: string): string | undefined => given.find((field) => field[0] === name)?.[1];
  const usual: Fields = [
    ['User-Agent', `kube-probe/1.${kubernetesMinor}`],
    ['Accept', '*/*'],
  ];
  // An empty value removes a usual header.
  const removed = usual.flatMap(([name]) => (first(name) === '' ? [name] : []));
  return [
    ['Host', first('Host') || hostPort(host.replace(/%.*/, ''), port)],
    ...usual.filter(([name]) => first(name) === undefined),
    ...given.filter(([name]) => !notCopied.includes(name) && !removed.includes(name)),
    ...(first('Connection')?.toLowerCase() === 'close' ? [] : [['Connection', 'close'] as const]),
  ];
}

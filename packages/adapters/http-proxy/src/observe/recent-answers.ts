import { type HttpListener, type HttpRule, hostText } from '@trireme/http-routing';
import { type Fields, fieldOf } from '@trireme/http1';
import { type AnswerSign, type Episode, extendEpisode, type RouteAnswer } from '@trireme/telemetry';
import type { ClientPlace, ClientRequest } from '../client/client-stream.ts';
import { hostOf } from '../request-target.ts';
import type { FinishedRequest } from './observer.ts';

/** By status. */
type Tally = Map<number, { readonly episode: Episode; readonly latest: Partial<RouteAnswer> | undefined }>;

const maxStatuses = 16;
const maxAnswers = 100;

/** Counts the answers of each rule by status. Only the routing adds rules, so clients cannot make it grow. */
export class RecentAnswers {
  /** By `HttpRule.source`, then by `RouteAnswer.rule`. */
  #bySource = new Map<string, Map<string, Tally>>();
  /** Open requests still have the rules of an earlier routing. */
  readonly #byRule = new WeakMap<HttpRule, Tally>();
  /** By host. All objects with a rule for the host share it. */
  #unmatched = new Map<string, Tally>();

  add(finished: FinishedRequest, nowMs: number): void {
    const { request, decision, status } = finished;
    if (!request) return;
    const tally = decision?.rule
      ? this.#byRule.get(decision.rule.rule)
      : (this.#unmatched.get(hostOf(request.authority)) ?? this.#unmatched.get(''));
    if (!tally) return;
    const episode = extendEpisode(tally.get(status)?.episode, nowMs);
    const latest = status < 300 || status === 304 ? undefined : describe(request, finished);
    if (tally.set(status, { episode, latest }).size > maxStatuses) tally.delete(tally.keys().next().value ?? 0);
  }

  /** Keeps the counts of the rules that stay. */
  route(listeners: readonly HttpListener[]): void {
    const [bySource, unmatched] = [this.#bySource, this.#unmatched];
    [this.#bySource, this.#unmatched] = [new Map(), new Map()];
    for (const { host, rules } of listeners.flatMap(({ hosts }) => hosts)) {
      const name = hostText(host);
      const ofHost = this.#unmatched.get(name) ?? unmatched.get(name) ?? new Map();
      this.#unmatched.set(name, ofHost);
      for (const rule of rules) {
        const { path } = rule.match;
        const key = name + ((path?.type === 'regex' ? path.pattern : path?.path) || '/');
        const own = this.#bySource.get(rule.source) ?? new Map<string, Tally>();
        const tally = own.get(key) ?? bySource.get(rule.source)?.get(key) ?? new Map();
        this.#bySource.set(rule.source, own.set(key, tally).set(name, ofHost));
        this.#byRule.set(rule, tally);
      }
    }
  }

  of(source: string): readonly RouteAnswer[] {
    return [...(this.#bySource.get(source) ?? [])]
      .flatMap(([rule, tally]) =>
        [...tally].map(([status, { episode, latest }]) => ({ ...latest, rule, status, ...episode })),
      )
      .sort((a, b) => b.lastMs - a.lastMs)
      .slice(0, maxAnswers);
  }
}

function describe(
  { method, target }: ClientRequest,
  { decision, ownText, sign }: FinishedRequest,
): Partial<RouteAnswer> {
  const forward = decision?.action.type === 'forward' ? decision.action : undefined;
  return {
    request: `${method.slice(0, 10)} ${shownPath(target)}`,
    sentPath: forward && shownPath(forward.target),
    backend: forward?.backend,
    // The text of a redirect can have the whole URL.
    ownText: ownText?.replace(/\w+:\/\/.*/s, '…').slice(0, 200),
    sign,
  };
}

/** A path can hold a token or a user's address, so only short words stay. */
function shownPath(target: string): string {
  const [path = ''] = target.slice(0, 200).split('?');
  const isWord = (segment: string): boolean => /^[A-Z$]?[a-z._-]{0,20}\d{0,2}$/.test(segment);
  return path
    .split('/', 6)
    .map((segment) => (isWord(segment) ? segment : '…'))
    .join('/');
}

/** Recognizes the page with which common servers refuse plain HTTP at a port for TLS. */
export function asksForTls(body: Buffer): boolean {
  return /plain HTTP|HTTP request to an HTTPS|requires TLS/.test(body.toString('latin1', 0, 600));
}

/** `endpoint`: the address and port of the pod that has answered. */
export function redirectSign(
  request: ClientRequest,
  place: ClientPlace,
  answer: Fields,
  endpoint: string | undefined,
): AnswerSign | undefined {
  if (redirectsToItself(request, place, answer)) return 'redirect-loop';
  const [, port] = /^https?:\/\/[^/:]+(:(?!80\/|443\/)\d+)\//.exec(fieldOf(answer, 'location') ?? '') ?? [];
  return port && endpoint?.endsWith(port) && !request.authority.endsWith(port) ? 'redirect-to-pod-port' : undefined;
}

/** A proxy in front can have ended TLS, so the scheme that it names counts. A new cookie can change the next answer. */
function redirectsToItself(request: ClientRequest, place: ClientPlace, answer: Fields): boolean {
  const location = fieldOf(answer, 'location');
  if (!location || !['GET', 'HEAD'].includes(request.method) || fieldOf(answer, 'set-cookie')) return false;
  const scheme = fieldOf(request.fields, 'x-forwarded-proto') ?? place.scheme;
  return [request.target, `${scheme}://${request.authority}${request.target}`].includes(location);
}

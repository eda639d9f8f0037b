import { getOwn } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';
import type { Service } from '@trireme/schema/types/core/v1';
import type { RouteAnswer } from '@trireme/telemetry';
import { type Finding, failing } from '../finding.ts';
import { listed, titleOf } from '../wording.ts';

interface Meaning {
  readonly reason: string;
  readonly message: string;
  readonly next: string;
  /** The route's own settings explain the answer, so its pods need no look. */
  readonly isSetting?: boolean;
  readonly isGuess?: boolean;
}

const prefix = 'nginx.ingress.kubernetes.io/';

/** The annotations that decide about an answer, for the end of a message: ' (proxy-body-size: 1m)'. */
function annotated({ metadata }: ApiObject, pattern: RegExp): string {
  const found = Object.entries(metadata.annotations ?? {}).filter(([key]) => pattern.test(key));
  return found.length > 0
    ? ` (${listed(
        found.map(([key, value]) => `${key.replace(prefix, '')}: ${value.slice(0, 100)}`),
        3,
      )})`
    : '';
}

function protocolAdvice({ kind }: ApiObject, protocol: 'HTTPS' | 'GRPC'): string {
  if (kind === 'Ingress')
    return `Set the annotation ${prefix}backend-protocol: ${protocol}, or use a port for plain HTTP.`;
  return protocol === 'HTTPS'
    ? 'Give the Service a BackendTLSPolicy.'
    : 'Set appProtocol: kubernetes.io/h2c in the port of the Service.';
}

/** A guess, if the name or the number of a port suggests a protocol that nothing tells the Ingress to use. */
export function protocolHint(object: ApiObject, service: Service, port: number): Finding | undefined {
  const { name = '', targetPort = port, appProtocol } = service.spec?.ports?.find((each) => each.port === port) ?? {};
  const isTold =
    annotated(object, /backend-protocol|ssl-passthrough/) || annotated(service, /serversscheme/) || appProtocol;
  const protocol = /https|tls|443$/.test(`${name} ${targetPort}`)
    ? 'HTTPS'
    : /grpc|50051/.test(`${name} ${targetPort}`) && 'GRPC';
  if (isTold || !protocol || object.kind !== 'Ingress') return undefined;
  return failing(
    object,
    'BackendProtocolWrong',
    `sends plain HTTP to port ${port} of ${titleOf(service)}, which seems to speak ${protocol}`,
    {
      isGuess: true,
      details: [`the port has the name "${name}" and the targetPort ${targetPort}`],
      next: protocolAdvice(object, protocol),
    },
  );
}

/** What a failed answer says about the Ingress or the route. */
export function meaningOf(object: ApiObject, answer: RouteAnswer): Meaning {
  return (
    bySign(object, answer) ??
    (answer.ownText === undefined ? ofBackend(object, answer) : { ...ofNode(object, answer), isSetting: true })
  );
}

function bySign(object: ApiObject, { sign, status, backend, request, ownText }: RouteAnswer): Meaning | undefined {
  const target = `port ${backend?.port} of service/${backend?.service}`;
  switch (sign) {
    case 'wants-tls':
      return {
        reason: 'BackendProtocolWrong',
        message: `sends plain HTTP to ${target}, which answers that it speaks HTTPS`,
        next: protocolAdvice(object, 'HTTPS'),
        isSetting: true,
      };
    case 'redirect-loop':
      return {
        reason: 'RedirectLoop',
        message: `${ownText === undefined ? `has a backend, ${target}, that ` : ''}redirects ${request} to the same URL${annotated(object, /redirect|rewrite|app-root/)}`,
        next:
          ownText === undefined
            ? 'The program gets plain HTTP, and the path after any rewrite. Let it trust X-Forwarded-Proto, or switch off its own redirect.'
            : 'Correct the redirect. If a proxy in front ends TLS, name it in --trusted-proxies, or switch off the redirect to HTTPS.',
        isSetting: true,
      };
    case 'redirect-to-pod-port':
      return {
        reason: 'RedirectToPodPort',
        message: `has a backend, ${target}, that redirects ${request} to the port of its pod, which clients cannot reach`,
        next: 'Let the program send relative redirects, or tell it its public URL. For nginx, set absolute_redirect off.',
        isSetting: true,
      };
    case 'rate-limit':
      return {
        reason: 'RateLimited',
        message: `answers ${status} to a client above its rate limit${annotated(object, /limit-|middlewares/)}`,
        next: 'Raise the limit. Behind a proxy, all clients share one address, unless --trusted-proxies names that proxy.',
        isSetting: true,
      };
    case 'timeout':
      return {
        reason: 'BackendTimeout',
        message: `answers ${status}, because ${target} takes longer than its timeout${annotated(object, /timeout/)}`,
        next: `Make the program answer sooner, or raise ${object.kind === 'Ingress' ? `${prefix}proxy-read-timeout` : 'the timeouts of the rule'}.`,
      };
    case 'refused':
    case 'broken':
    case 'malformed': {
      const settings = annotated(object, /backend-protocol|proxy-ssl/);
      const what = {
        refused: 'cannot connect to',
        broken: 'loses the connection to',
        malformed: 'gets no valid answer from',
      }[sign];
      if (/wrong version number|packet length too long/.test(ownText ?? ''))
        return {
          reason: 'BackendProtocolWrong',
          message: `speaks TLS to ${target}, which does not${settings}`,
          next: 'Remove the setting that asks for TLS to the backend, or use its port for HTTPS.',
          isSetting: true,
        };
      return {
        reason: 'BackendFails',
        message: `answers ${status}, because it ${what} ${target}${settings}`,
        next: 'Check that the program serves this port in the protocol that it gets: plain HTTP/1.1, unless HTTPS or gRPC is set.',
      };
    }
    default:
      return undefined;
  }
}

/** By status: the annotations behind a refusal, and the advice. */
const refusals: Readonly<Record<string, readonly [RegExp, string]>> = {
  400: [/auth-tls/, 'Correct the request, or the certificate of the client.'],
  401: [/auth-|middlewares/, "Check the client's credentials, and the Secret or the server that verifies them."],
  403: [
    /source-range|auth-|middlewares/,
    "Allow the client. Behind a proxy, the node sees the proxy's address, unless --trusted-proxies names that proxy.",
  ],
  413: [/body-size|middlewares/, 'Raise the limit for the size of a body.'],
};

function ofNode(object: ApiObject, { status, request, ownText }: RouteAnswer): Meaning {
  if (status === 404) {
    return {
      reason: 'NoRuleMatches',
      message: `has no rule that matches ${request}`,
      next: 'If it should serve this request, add or correct a rule. Exact matches one path, Prefix whole segments, and neither takes wildcards.',
    };
  }
  const [pattern, next] = getOwn(refusals, String(status)) ?? [
    /auth-|middlewares/,
    'Correct the setting that the answer names.',
  ];
  return {
    reason: 'RequestRefused',
    message: `itself answers ${status} to ${request}: ${ownText}${annotated(object, pattern)}`,
    next,
  };
}

function ofBackend(object: ApiObject, { rule, status, request = '', sentPath, backend }: RouteAnswer): Meaning {
  const service = `service/${backend?.service}`;
  if (status === 499)
    return {
      reason: 'BackendSlow',
      message: `has clients that give up before ${service} answers ${request}`,
      next: 'Find in the log what the program waits for.',
    };
  const isRewritten = !request.endsWith(` ${sentPath}`);
  if (status === 404 && (isRewritten || /\/\w/.test(rule))) {
    return {
      reason: 'BackendPathWrong',
      message: `passes ${request} on ${isRewritten ? `as ${sentPath}` : 'with its prefix'}, and ${service} has no such path${annotated(object, /rewrite|middlewares/)}`,
      next: isRewritten
        ? 'Correct the rewrite.'
        : `If the program serves from /, remove the prefix with ${object.kind === 'Ingress' ? `${prefix}rewrite-target` : 'a URLRewrite filter'}, or tell the program its base path.`,
      isGuess: true,
    };
  }
  return {
    reason: 'BackendAnswersError',
    message: `passes ${request} on, and the program behind ${service} answers ${status}`,
    next: `Find the reason in the log of its pods.${status < 500 ? ' The program must accept this path, and the Host header of the client.' : ''}`,
  };
}

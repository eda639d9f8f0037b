import { acmeStateMap, readAcmeState } from '@trireme/rules/acme';
import { configmaps } from '@trireme/schema/resources';
import { acmePath, isChallengePath } from './challenge-path.ts';
import type { AcmeChallenges, HttpRouting } from './routing.ts';
import type { RoutingView } from './routing-source.ts';

/** Lets each port 80 answer HTTP-01 for the hosts whose certificates are being ordered. At other times, pods get such requests. */
export function withAcmeChallenges(routing: HttpRouting, view: RoutingView): HttpRouting {
  if (!routing.listeners.some(({ port }) => port === 80)) return routing;
  const { thumbprint, certificates } = readAcmeState(view.get(configmaps, acmeStateMap.name, acmeStateMap.namespace));
  const hosts = certificates.flatMap((each) => (each.queuedMs === undefined ? [] : each.hosts));
  if (!thumbprint || hosts.length === 0) return routing;
  const challenges = { thumbprint, hosts };
  return {
    ...routing,
    listeners: routing.listeners.map((each) => (each.port === 80 ? { ...each, challenges } : each)),
  };
}

/** The answer follows from the token and the account (RFC 8555, 8.1), so no node needs to learn the token. */
export function challengeAnswer({ thumbprint, hosts }: AcmeChallenges, host: string, path: string): string | undefined {
  const token = isChallengePath(path) ? path.slice(acmePath.length + 1) : '';
  return token && hosts.includes(host) ? `${token}.${thumbprint}` : undefined;
}

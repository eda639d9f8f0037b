import { tlsEntriesOf, tlsSecretName, wildcardOf } from '@trireme/rules/acme';
import { ingressclasses, ingresses, secrets, services } from '@trireme/schema/resources';
import type { Ingress, IngressTLS } from '@trireme/schema/types/networking/v1';
import { createHostTable } from '../host-table.ts';
import type { HostPattern, HttpListener, HttpRouting, ServerCertificate } from '../routing.ts';
import type { RoutingSource, RoutingView } from '../routing-source.ts';
import { hostRules } from './ingress-rules.ts';
import { isOurs } from './our-class.ts';
import { oldestFirst, type PlannedPath, planIngresses } from './plan-ingresses.ts';
import { keyPairOf } from './secret-text.ts';
import { defaultCertificate } from './traefik/default-certificate.ts';
import { traefikResources } from './traefik/kinds.ts';

type PathsByHost = ReadonlyMap<string, readonly PlannedPath[]>;

/**
 * Translates the Ingresses of our classes. Older Ingresses win over newer ones with the same host and path. A Service that does
 * not exist is answered with 503, a host or path without a rule with 404.
 */
export const ingressSource: RoutingSource = {
  reads: [ingresses, ingressclasses, services],
  optionalReads: traefikResources,
  route(view): HttpRouting {
    const ours = view
      .list(ingresses)
      .filter((ingress) => isOurs(ingress, view))
      .sort(oldestFirst);
    if (ours.length === 0) return { listeners: [] };
    const { http, https } = planIngresses(ours, view);
    return { listeners: [plainListener(ours, byHost(http)), tlsListener(ours, byHost(https), view)] };
  },
};

/** A canary leaves its host to other rules. */
function byHost(planned: readonly PlannedPath[]): PathsByHost {
  return Map.groupBy(
    planned.filter(({ match, settings }) => match || !settings.isCanary),
    ({ host }) => host,
  );
}

/** The host of a request decides about the redirect, whichever Ingress has TLS for it and whichever rule matches it. */
function plainListener(ours: readonly Ingress[], paths: PathsByHost): HttpListener {
  const withTls = new Set(ours.flatMap((ingress) => (ingress.spec.tls ?? []).flatMap((tls) => hostsOf(tls, ingress))));
  const hasTls = (host: string): boolean => withTls.has(host) || withTls.has(wildcardOf(host));
  const serving = createHostTable([...paths].map(([host, own]) => [hostPattern(host), own] as const));
  const hosts = [...new Set([...paths.keys(), ...withTls])].flatMap((host) => {
    const own = paths.get(host) ?? serving.find(host);
    return own ? [{ host: hostPattern(host), rules: hostRules(own, hasTls(host) ? 'avoidable' : 'plain') }] : [];
  });
  return { port: 80, hosts };
}

function tlsListener(ours: readonly Ingress[], paths: PathsByHost, view: RoutingView): HttpListener {
  const hosts = [...paths].map(([host, own]) => ({ host: hostPattern(host), rules: hostRules(own, 'tls') }));
  const pair = defaultCertificate(view);
  const certificates = ours.flatMap((ingress) => {
    const own = tlsEntriesOf(ingress).flatMap((tls) => certificatesOf(tls, ingress, view));
    // An Ingress for certain hosts must not replace the default certificate of all others.
    return pair && ingress.spec.rules?.every(({ host }) => host) ? own.filter(({ host }) => host.type !== 'any') : own;
  });
  return { port: 443, hosts, certificates: [...certificates, { host: { type: 'any' }, pair }] };
}

/** Without hosts, the certificate is for all hosts of the Ingress. */
export function hostsOf({ hosts = [] }: IngressTLS, { spec }: Ingress): readonly string[] {
  return hosts.length > 0 ? hosts : [...new Set((spec.rules ?? []).map(({ host = '' }) => host)), ''];
}

/** The data path signs a certificate of its own while the Secret is missing. */
function certificatesOf(tls: IngressTLS, ingress: Ingress, view: RoutingView): readonly ServerCertificate[] {
  const pair = keyPairOf(view.get(secrets, tlsSecretName(ingress, tls), ingress.metadata.namespace));
  return pair ? hostsOf(tls, ingress).map((host) => ({ host: hostPattern(host), pair })) : [];
}

function hostPattern(host: string): HostPattern {
  if (host === '') return { type: 'any' };
  const name = host.toLowerCase();
  return name.startsWith('*.') ? { type: 'wildcard', domain: name.slice(2), labels: 'one' } : { type: 'exact', name };
}

import { joinObjectKey } from '@trireme/api-machinery';
import { compareText } from '@trireme/base';
import { createListenerLookup, type Gateway, gateways, isManaged } from '@trireme/gateway-api';
import { defaultCertificate, isOurs } from '@trireme/http-routing';
import type { AcmeClient } from '@trireme/ports';
import { tlsEntriesOf, tlsSecretName, wildcardOf } from '@trireme/rules/acme';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { ingresses, secrets } from '@trireme/schema/resources';
import type { Secret } from '@trireme/schema/types/core/v1';
import type { Ingress } from '@trireme/schema/types/networking/v1';
import type { View } from '../controller.ts';
import { type Receipt, receiptOf } from './certificate-secret.ts';

export const certManagerCertificates: ResourceRef<ApiObject & { readonly spec?: { readonly secretName?: string } }> = {
  group: 'cert-manager.io',
  version: 'v1',
  resource: 'certificates',
  kind: 'Certificate',
  namespaced: true,
};

/** A Secret that the controller may write: it is missing, or has exactly the certificate that the controller wrote. */
export interface Wanted {
  /** NAMESPACE/NAME */
  readonly key: string;
  readonly users: readonly ApiObject[];
  /** Only those that can be ordered. `obstacles` explains the others. */
  readonly hosts: readonly string[];
  readonly obstacles: readonly string[];
  readonly secret: Secret | undefined;
  readonly receipt: Receipt | undefined;
}

/** An entry of an Ingress's `spec.tls`, or a listener. */
interface Use {
  readonly user: ApiObject;
  readonly name: string;
  readonly hosts: readonly string[];
  readonly isServed: boolean;
  readonly hasIssuer: boolean;
  readonly isUnnamed?: boolean;
  readonly lacksPort80?: boolean;
}

export type Ca = Pick<AcmeClient, 'directory' | 'dnsProvider'>;

export function wantedCertificates(view: View, ca: Ca & Pick<AcmeClient, 'hostsOf'>): readonly Wanted[] {
  const all = [
    ...view.list(ingresses).flatMap((ingress) => usesOfIngress(ingress, view)),
    ...view.list(gateways).flatMap((gateway) => usesOfGateway(gateway, view)),
  ].filter(({ user }) => !user.metadata.deletionTimestamp);
  const named = new Set(all.flatMap(({ isServed, isUnnamed, hosts }) => (isServed && !isUnnamed ? hosts : [])));
  const fallback = defaultCertificate(view);
  const ofDefault = new Set(fallback && ca.hostsOf(fallback.certificate));
  const has = (names: ReadonlySet<string>, host: string) => names.has(host) || names.has(wildcardOf(host));
  // A listener of a Gateway does not work without its Secret.
  const borrows = ({ user, isUnnamed, hosts }: Use) =>
    user.kind === ingresses.kind &&
    (isUnnamed || hosts.length > 0) &&
    hosts.every((host) => has(ofDefault, host) || (isUnnamed && has(named, host)));
  const groups = Map.groupBy(all, ({ user, name }) => joinObjectKey(user.metadata.namespace, name));
  const wanted = [...groups].flatMap(([key, group]) => {
    const uses = group.filter(({ isServed }) => isServed);
    const [first] = uses;
    if (!first || group.some(({ hasIssuer }) => hasIssuer)) return [];
    const { namespace } = first.user.metadata;
    if (view.list(certManagerCertificates, namespace).some(({ spec }) => spec?.secretName === first.name)) return [];
    const secret = view.get(secrets, first.name, namespace);
    const receipt = secret && receiptOf(secret);
    if (secret ? !receipt : uses.every(borrows)) return [];
    return { key, secret, receipt, users: [...new Set(uses.map(({ user }) => user))], ...chooseHosts(uses, ca) };
  });
  return wanted.sort((a, b) => compareText(a.key, b.key));
}

function usesOfIngress(ingress: Ingress, view: View): readonly Use[] {
  const { rules = [] } = ingress.spec;
  return tlsEntriesOf(ingress).map((entry) => ({
    user: ingress,
    name: tlsSecretName(ingress, entry),
    hosts: entry.hosts?.length ? entry.hosts : rules.flatMap(({ host }) => host || []),
    isServed: isOurs(ingress, view),
    hasIssuer: namesIssuer(ingress),
    isUnnamed: !entry.secretName,
  }));
}

function usesOfGateway(gateway: Gateway, view: View): readonly Use[] {
  const states = createListenerLookup(view)(gateway);
  const lacksPort80 = !states.some(({ listener }) => listener.port === 80 && listener.protocol === 'HTTP');
  return states.flatMap(({ owner, listener: { hostname, tls }, accepted }) => {
    const [reference] = tls?.certificateRefs ?? [];
    if (reference?.kind !== 'Secret' || reference.group !== '' || tls?.mode === 'Passthrough') return [];
    // A ReferenceGrant permits reading a Secret, not creating one.
    if (reference.namespace && reference.namespace !== owner.metadata.namespace) return [];
    return {
      user: owner,
      name: reference.name,
      hosts: hostname ? [hostname] : [],
      isServed: accepted.ok && isManaged(view, gateway),
      hasIssuer: namesIssuer(owner) || namesIssuer(gateway),
      lacksPort80,
    };
  });
}

function namesIssuer({ metadata: { annotations = {} } }: ApiObject): boolean {
  const keys = ['cert-manager.io/issuer', 'cert-manager.io/cluster-issuer'];
  return keys.some((key) => Object.hasOwn(annotations, key)) || (annotations['trireme.dev/acme'] ?? 'on') !== 'on';
}

const privateName = /^[^.]+$|\.(arpa|corp|example|home|internal|invalid|lan|local|localdomain|localhost|svc|test|\d+)$/;

/** One impossible host would fail the order for all. */
function chooseHosts(uses: readonly Use[], { directory, dnsProvider }: Ca): Pick<Wanted, 'hosts' | 'obstacles'> {
  const obstacleOf = (host: string, { lacksPort80 }: Use): string | undefined => {
    if (directory.includes('.letsencrypt.org/') && privateName.test(host))
      return `${host} is no public name, so Let's Encrypt would refuse it`;
    if (dnsProvider) return undefined;
    if (host.startsWith('*')) return `${host} is a wildcard, which needs --acme-dns-provider`;
    return lacksPort80 ? `${host} needs a listener for HTTP at port 80, or --acme-dns-provider` : undefined;
  };
  const judged = uses.flatMap((use) => use.hosts.map((host) => ({ host, obstacle: obstacleOf(host, use) })));
  if (judged.length === 0) return { hosts: [], obstacles: ['no host name is given for it'] };
  const possible = new Set(judged.flatMap(({ host, obstacle }) => (obstacle ? [] : host)));
  return {
    // Let's Encrypt refuses a name beside its wildcard.
    hosts: [...possible].filter((host) => host.startsWith('*') || !possible.has(wildcardOf(host))).sort(),
    obstacles: [...new Set(judged.flatMap(({ obstacle }) => obstacle ?? []))].sort(),
  };
}

import { getOwn } from '@trireme/base';
import { tlsEntriesOf, tlsSecretName } from '@trireme/rules/acme';
import type { ApiObject } from '@trireme/schema';
import { ingresses } from '@trireme/schema/resources';
import type { Ingress } from '@trireme/schema/types/networking/v1';
import { resourcePrefix } from '../store/keys.ts';
import type { ObjectFeed } from '../store/object-feed.ts';
import type { Attributes } from './authorizer.ts';

const proxyUser = 'system:kube-proxy';
const reads: ReadonlySet<string> = new Set(['get', 'list', 'watch']);

interface SecretName {
  readonly namespace: string;
  readonly name: string;
}

const kinds: Readonly<Record<string, string>> = { secrets: 'Secret', configmaps: 'ConfigMap' };

/** True if the proxy of a node asks for one Secret or ConfigMap that an Ingress or a Gateway may use for TLS or for logins. */
export function isListenerSecret(feed: ObjectFeed, { user, verb, resource }: Attributes): boolean {
  if (user.name !== proxyUser || resource?.group !== '' || !Object.hasOwn(kinds, resource.resource)) return false;
  const { name, namespace, subresource } = resource;
  if (!reads.has(verb) || name === '' || namespace === '' || subresource !== '') return false;
  const kind = getOwn(kinds, resource.resource) ?? '';
  const named = { namespace, name };
  return (
    (kind === 'Secret' && (isOfIngress(feed, named) || isOfTraefik(feed, named))) || isOfGateway(feed, kind, named)
  );
}

const secretAnnotations = ['auth-secret', 'auth-tls-secret', 'proxy-ssl-secret'].map(
  (name) => `nginx.ingress.kubernetes.io/${name}`,
);

function isOfIngress(feed: ObjectFeed, { namespace, name }: SecretName): boolean {
  const inNamespace = feed.cache(ingresses).list(`${resourcePrefix(ingresses)}${namespace}/`);
  return inNamespace.some(({ object }) => {
    const ingress = object as Ingress;
    const annotated = secretAnnotations.map((key) => ingress.metadata.annotations?.[key]?.trim());
    return (
      tlsEntriesOf(ingress).some((tls) => tlsSecretName(ingress, tls) === name) ||
      annotated.includes(name) ||
      annotated.includes(`${namespace}/${name}`)
    );
  });
}

interface TraefikObject extends ApiObject {
  readonly spec?: {
    readonly basicAuth?: { readonly secret?: unknown };
    readonly defaultCertificate?: { readonly secretName?: unknown };
  };
}

function isOfTraefik(feed: ObjectFeed, { namespace, name }: SecretName): boolean {
  const specsOf = (resource: string) => {
    const ref = { group: 'traefik.io', resource };
    return feed
      .cache(ref)
      .list(`${resourcePrefix(ref)}${namespace}/`)
      .map(({ object }) => (object as TraefikObject).spec);
  };
  return (
    specsOf('middlewares').some((spec) => spec?.basicAuth?.secret === name) ||
    specsOf('tlsstores').some((spec) => spec?.defaultCertificate?.secretName === name)
  );
}

const group = 'gateway.networking.k8s.io';
const grants = { group, resource: 'referencegrants' };

type Reference = Partial<SecretName> & { readonly kind?: string };
type Validation = { readonly validation?: { readonly caCertificateRefs?: readonly Reference[] } };

/** The fields of Gateways, ListenerSets and BackendTLSPolicies that name certificates. */
interface CertificateUser extends ApiObject {
  readonly spec: Validation & {
    readonly listeners?: readonly { readonly tls?: { readonly certificateRefs?: readonly Reference[] } }[];
    readonly tls?: {
      readonly backend?: { readonly clientCertificateRef?: Reference };
      readonly frontend?: { readonly default?: Validation; readonly perPort?: readonly { readonly tls: Validation }[] };
    };
  };
}

interface ReferenceGrant extends ApiObject {
  readonly spec: {
    readonly from: readonly { readonly kind: string; readonly namespace: string }[];
    readonly to: readonly { readonly kind: string; readonly name?: string }[];
  };
}

const users = [
  { group, resource: 'gateways', kind: 'Gateway' },
  { group, resource: 'listenersets', kind: 'ListenerSet' },
  { group, resource: 'backendtlspolicies', kind: 'BackendTLSPolicy' },
];

function referencesOf({ spec }: CertificateUser): readonly Reference[] {
  const { backend, frontend } = spec.tls ?? {};
  const validations = [spec, frontend?.default, ...(frontend?.perPort ?? []).map(({ tls }) => tls)];
  return [
    ...(spec.listeners ?? []).flatMap(({ tls }) => tls?.certificateRefs ?? []),
    ...validations.flatMap((each) => each?.validation?.caCertificateRefs ?? []),
    ...(backend?.clientCertificateRef ? [backend.clientCertificateRef] : []),
  ];
}

/** An object of another namespace can be used if a ReferenceGrant there allows it. */
function isOfGateway(feed: ObjectFeed, kind: string, { namespace, name }: SecretName): boolean {
  const granted = feed
    .cache(grants)
    .list(`${resourcePrefix(grants)}${namespace}/`)
    .map(({ object }) => (object as ReferenceGrant).spec)
    .filter(({ to }) => to.some((each) => each.kind === kind && (!each.name || each.name === name)))
    .flatMap(({ from }) => from);
  return users.some((user) =>
    feed
      .cache(user)
      .list(resourcePrefix(user))
      .some(({ object }) => {
        const from = object.metadata.namespace;
        const isAllowed =
          from === namespace || granted.some((each) => each.kind === user.kind && each.namespace === from);
        const isIt = (each: Reference): boolean =>
          (each.kind ?? 'Secret') === kind && each.name === name && (each.namespace ?? from) === namespace;
        return isAllowed && referencesOf(object as CertificateUser).some(isIt);
      }),
  );
}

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

/** True if the proxy of a node asks for one Secret that an Ingress or a Gateway may use for TLS or for logins. */
export function isListenerSecret(feed: ObjectFeed, { user, verb, resource }: Attributes): boolean {
  if (user.name !== proxyUser || resource?.resource !== 'secrets' || resource.group !== '') return false;
  const { name, namespace, subresource } = resource;
  if (!reads.has(verb) || name === '' || namespace === '' || subresource !== '') return false;
  return isOfIngress(feed, { namespace, name }) || isOfGateway(feed, { namespace, name });
}

const secretAnnotations = ['auth-secret', 'auth-tls-secret', 'proxy-ssl-secret'].map(
  (name) => `nginx.ingress.kubernetes.io/${name}`,
);

function isOfIngress(feed: ObjectFeed, { namespace, name }: SecretName): boolean {
  const inNamespace = feed.cache(ingresses).list(`${resourcePrefix(ingresses)}${namespace}/`);
  return inNamespace.some(({ object }) => {
    const { metadata, spec } = object as Ingress;
    const annotated = secretAnnotations.map((key) => metadata.annotations?.[key]?.trim());
    return (
      spec.tls?.some((tls) => tls.secretName === name) ||
      annotated.includes(name) ||
      annotated.includes(`${namespace}/${name}`)
    );
  });
}

const group = 'gateway.networking.k8s.io';
const gateways = { group, resource: 'gateways' };
const grants = { group, resource: 'referencegrants' };

/** The fields of custom resources that are read here. */
interface Gateway extends ApiObject {
  readonly spec: {
    readonly listeners: readonly { readonly tls?: { readonly certificateRefs?: readonly Partial<SecretName>[] } }[];
  };
}

interface ReferenceGrant extends ApiObject {
  readonly spec: {
    readonly from: readonly { readonly kind: string; readonly namespace: string }[];
    readonly to: readonly { readonly kind: string; readonly name?: string }[];
  };
}

/** A Gateway can use a Secret of another namespace if a ReferenceGrant there allows it. */
function isOfGateway(feed: ObjectFeed, { namespace, name }: SecretName): boolean {
  const granted = new Set([namespace]);
  for (const { object } of feed.cache(grants).list(`${resourcePrefix(grants)}${namespace}/`)) {
    const { from, to } = (object as ReferenceGrant).spec;
    if (!to.some((each) => each.kind === 'Secret' && (!each.name || each.name === name))) continue;
    for (const each of from) if (each.kind === 'Gateway') granted.add(each.namespace);
  }
  return feed
    .cache(gateways)
    .list(resourcePrefix(gateways))
    .some(({ object }) => {
      const { metadata, spec } = object as Gateway;
      return (
        granted.has(metadata.namespace ?? '') &&
        spec.listeners.some(({ tls }) =>
          tls?.certificateRefs?.some(
            (each) => each.name === name && (each.namespace ?? metadata.namespace) === namespace,
          ),
        )
      );
    });
}

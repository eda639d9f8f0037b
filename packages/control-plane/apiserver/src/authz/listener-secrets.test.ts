import type { ApiObject } from '@trireme/schema';
import { ingresses } from '@trireme/schema/resources';
import { expect, it } from 'vitest';
import { objectKey } from '../store/keys.ts';
import type { ObjectFeed } from '../store/object-feed.ts';
import type { Attributes } from './authorizer.ts';
import { isListenerSecret } from './listener-secrets.ts';

const group = 'gateway.networking.k8s.io';
const object = (resource: string, namespace: string, spec: object) => {
  const metadata = { name: 'a', namespace };
  return { key: objectKey({ group, resource }, namespace, 'a'), object: { metadata, spec } as unknown as ApiObject };
};
const certificateRefs = [{ name: 'near' }, { name: 'far', namespace: 'certs' }, { name: 'other', namespace: 'certs' }];
const annotations = { 'traefik.ingress.kubernetes.io/router.tls.certresolver': 'le' };
const stored = [
  {
    key: objectKey(ingresses, 'shop', 'a'),
    object: { metadata: { name: 'a', annotations }, spec: { rules: [{ host: 'a.test' }] } },
  },
  object('listenersets', 'shop', {
    listeners: [{ tls: { certificateRefs: [{ name: 'of-set' }, { name: 'far', namespace: 'more' }] } }],
  }),
  object('referencegrants', 'more', {
    from: [{ group, kind: 'Gateway', namespace: 'shop' }],
    to: [{ kind: 'Secret' }],
  }),
  object('backendtlspolicies', 'shop', { validation: { caCertificateRefs: [{ kind: 'ConfigMap', name: 'ca' }] } }),
  object('gateways', 'shop', { listeners: [{ port: 80 }, { port: 443, tls: { certificateRefs } }] }),
  object('referencegrants', 'certs', {
    from: [{ group, kind: 'Gateway', namespace: 'shop' }],
    to: [{ group: '', kind: 'Secret', name: 'far' }],
  }),
];
const feed = {
  cache: () => ({ list: (prefix: string) => stored.filter(({ key }) => key.startsWith(prefix)) }),
} as unknown as ObjectFeed;

it.each<[string, string, string, string, boolean, string?]>([
  ['a Secret of a Gateway', 'system:kube-proxy', 'shop', 'near', true],
  ['a Secret that a ReferenceGrant allows', 'system:kube-proxy', 'certs', 'far', true],
  ['no Secret of another namespace without a grant', 'system:kube-proxy', 'certs', 'other', false],
  ['a Secret of a ListenerSet', 'system:kube-proxy', 'shop', 'of-set', true],
  ['no Secret of a ListenerSet by a grant for Gateways', 'system:kube-proxy', 'more', 'far', false],
  ['a ConfigMap of a policy', 'system:kube-proxy', 'shop', 'ca', true, 'configmaps'],
  ['no Secret with the name of that ConfigMap', 'system:kube-proxy', 'shop', 'ca', false],
  ['the automatic certificate of a resolver', 'system:kube-proxy', 'shop', 'a-acme-tls', true],
  ['no other Secret', 'system:kube-proxy', 'shop', 'password', false],
  ['nothing as another user', 'ann', 'shop', 'near', false],
])('the proxy of a node reads %s', (_, user, namespace, name, expected, plural = 'secrets') => {
  const resource = { group: '', version: 'v1', resource: plural, subresource: '', namespace, name };
  const attributes = { user: { name: user, groups: [] }, verb: 'get', resource } as unknown as Attributes;
  expect(isListenerSecret(feed, attributes)).toBe(expected);
});

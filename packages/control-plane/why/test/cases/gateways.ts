import { object, pod, service } from '../objects.ts';
import type { Case } from './case.ts';

const version = 'gateway.networking.k8s.io/v1';
const gateway = (listener: object = {}, gatewayClassName = 'trireme') =>
  object(version, 'Gateway', {
    spec: { gatewayClassName, listeners: [{ name: 'l', port: 80, protocol: 'HTTP', ...listener }] },
  });
const route = (host: string, parent: object = {}, backend: object = {}) =>
  object(version, 'HTTPRoute', {
    spec: {
      hostnames: [host],
      parentRefs: [{ name: 'web', ...parent }],
      rules: [{ backendRefs: [{ name: 'web', port: 80, ...backend }] }],
    },
  });

export const gatewayCases: Readonly<Record<string, Case>> = {
  'route without a backend': {
    objects: [gateway(), route('a.test')],
    chain: 'ConditionUnmet > NotFound',
    says: 'service/web does not exist',
  },
  'route without a gateway': {
    objects: [pod(), service(), route('b.test')],
    chain: 'DependencyUnmet > NotFound',
    says: 'gateway/web does not exist',
  },
  'route of another namespace': {
    objects: [route('c.test', { namespace: 'route-without-a-backend' })],
    chain: 'NotAllowedByListeners',
    says: 'allowedRoutes',
  },
  'route without a grant': {
    objects: [gateway(), route('d.test', {}, { namespace: 'accepted-route' })],
    chain: 'RefNotPermitted',
    says: 'Create a ReferenceGrant',
  },
  'route to a broken pod': {
    objects: [pod({ image: 'typo' }), service(), gateway(), route('e.test')],
    chain: 'DependencyUnmet > NoEndpoints > ImageNotFound',
    says: 'typo',
  },
  'gateway without a class': {
    objects: [gateway({}, 'istio')],
    chain: 'ConditionUnmet > NotFound',
    says: 'existing classes: trireme',
  },
  'gateway without a certificate': {
    objects: [gateway({ port: 443, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'nope' }] } })],
    chain: 'ConditionUnmet > NotFound',
    says: 'secret/nope does not exist',
  },
  'accepted route': {
    objects: [pod(), service(), gateway(), route('f.test')],
    chain: 'Exists',
    says: 'reports Accepted',
    state: 'ok',
  },
};

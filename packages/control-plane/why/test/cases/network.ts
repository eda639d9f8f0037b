import { deployment, ingress, object, pod, running, service } from '../objects.ts';

import type { Case } from './case.ts';

export const networkCases: Readonly<Record<string, Case>> = {
  'wrong selector': {
    objects: [pod(), service({ selector: { app: 'wbe' } })],
    chain: 'SelectorMatchesNothing',
    says: 'pod/web has app=web',
  },
  'no selector': { objects: [service({ selector: {} })], chain: 'NoSelector', says: 'EndpointSlice' },
  'no replicas': {
    objects: [deployment(running(), { replicas: 0 }), service()],
    chain: 'NoEndpoints > ScaledToZero',
    says: 'kubectl scale deployment/web',
  },
  'wrong port name': {
    objects: [pod(), service({ ports: [{ port: 80, targetPort: 'http' }] })],
    chain: 'PortNotFound',
    says: '"http"',
  },
  'wrong port number': {
    objects: [pod({ ports: [{ containerPort: 8080 }] }), service()],
    chain: 'PortUndeclared',
    says: 'ports of its pods: 8080',
    state: 'ok',
  },
  'no load balancer': {
    objects: [pod(), service({ type: 'LoadBalancer', loadBalancerClass: 'example.com/lb' })],
    chain: 'NoAddress',
    says: 'no external address',
    state: 'waiting',
  },
  'wrong ingress': {
    objects: [service({ ports: [{ port: 81 }] }), ingress({ ingressClassName: 'kong', tls: [{ secretName: 'tls' }] })],
    chain: 'RoutesAffected > NotFound + PortNotFound + NotFound',
    says: 'existing classes: trireme',
  },
  'guarded ingress': {
    objects: [
      {
        ...ingress({ rules: [{ host: 'guarded.test' }], defaultBackend: undefined }),
        metadata: { name: 'web', annotations: { 'haproxy.org/auth-type': 'basic-auth' } },
      },
    ],
    chain: 'ProtectionUnavailable',
    says: 'asks for a login',
  },
  'ingress with a resource': {
    objects: [
      ingress({
        defaultBackend: undefined,
        rules: [
          {
            host: 'bucket.test',
            http: { paths: [{ path: '/', pathType: 'Prefix', backend: { resource: { kind: 'Bucket', name: 'b' } } }] },
          },
        ],
      }),
    ],
    chain: 'NotServedAsWritten',
    says: 'resource backends are not supported',
  },
  'ingress behind a policy': {
    objects: [
      pod(),
      service(),
      object('networking.k8s.io/v1', 'NetworkPolicy', { spec: { podSelector: {} } }),
      ingress({
        defaultBackend: undefined,
        rules: [
          {
            host: 'closed.test',
            http: {
              paths: [{ path: '/', pathType: 'Prefix', backend: { service: { name: 'web', port: { number: 80 } } } }],
            },
          },
        ],
      }),
    ],
    chain: 'RoutesAffected > DeniedByPolicy',
    says: 'app.kubernetes.io/name=trireme-ingress',
  },
};

import { deployment, pod, policy, renamed, service } from '../objects.ts';
import type { Case } from './case.ts';

const database = (spec: object = {}) => [
  renamed('db', pod()),
  renamed('db', service({ ports: [{ port: 80, targetPort: 8080 }], ...spec })),
];
const admits = (app: string) =>
  policy({
    podSelector: { matchLabels: { app: 'db' } },
    ingress: [{ from: [{ podSelector: { matchLabels: { app } } }] }],
  });

export const connectionCases: Readonly<Record<string, Case>> = {
  'healthy connection': {
    objects: [...database(), admits('web'), deployment()],
    to: 'svc/db',
    chain: 'NoObstacle',
    says: 'no network policy denies the connection\n   not checked: whether a program listens there',
    state: 'ok',
  },
  'client that is not admitted': {
    objects: [...database(), admits('shop'), pod()],
    to: 'svc/db:80',
    chain: 'Unreachable > DeniedByPolicy',
    says: 'allowed: pods with app=shop in client-that-is-not-admitted',
  },
  'client of another namespace': {
    objects: [pod()],
    to: 'healthy-connection/pod/db:8080',
    chain: 'Unreachable > DeniedByPolicy',
    says: 'pod/web has the labels: app=web',
  },
  'egress to another port': {
    objects: [...database(), policy({ policyTypes: ['Egress'], egress: [{ ports: [{ port: 80 }] }] }), pod()],
    to: 'http://db/',
    chain: 'Unreachable > DeniedByPolicy',
    says: 'at port 8080/TCP',
  },
  'target port in the client': {
    objects: [...database(), pod()],
    to: 'db:8080',
    chain: 'Unreachable > PortNotFound',
    says: '8080 is the targetPort of its port 80',
  },
  'short name of another namespace': {
    objects: [pod()],
    to: 'kubernetes',
    chain: 'Unreachable > NotFound',
    says: 'there is one in: default',
  },
  'name without svc': {
    objects: [pod()],
    to: 'db.shop.cluster.local',
    chain: 'Unreachable > NameInvalid',
    says: 'SERVICE.NAMESPACE',
  },
  'unknown hostname': {
    objects: [...database({ clusterIP: 'None' }), pod()],
    to: 'db-0.db',
    chain: 'Unreachable > HostnameNotFound',
    says: 'no pod with the hostname db-0',
  },
};

import { object, pod, policy, service } from '../objects.ts';
import type { Case } from './case.ts';

const serving = { ports: [{ name: 'http', containerPort: 80 }] };
const alias = (externalName: string) => object('v1', 'Service', { spec: { type: 'ExternalName', externalName } });

export const serviceCases: Readonly<Record<string, Case>> = {
  'other protocol': {
    objects: [pod(serving), service({ ports: [{ port: 80, targetPort: 'http', protocol: 'UDP' }] })],
    chain: 'ProtocolMismatch',
    says: 'sends UDP to the port http, which its pods declare for TCP',
  },
  'address as alias': { objects: [alias('10.1.2.3')], chain: 'ExternalNameIsAddress', says: 'EndpointSlice' },
  'short alias': {
    objects: [alias('kubernetes.default')],
    chain: 'ExternalNameIncomplete',
    says: 'kubernetes.default.svc.cluster.local',
  },
  'foreign pod': {
    objects: [pod(serving), pod({}, {}, { name: 'worker' }), service()],
    chain: 'SelectorTooWide',
    says: 'pod/worker: image web, does not declare the port',
    state: 'waiting',
  },
  'closed ingress': {
    objects: [pod(), policy(), service()],
    chain: 'ClosedByPolicy > DeniedByPolicy',
    says: 'denies all ingress',
  },
  'policy with the port of the service': {
    objects: [
      pod(),
      policy({ ingress: [{ ports: [{ port: 80 }] }] }),
      service({ ports: [{ port: 80, targetPort: 8080 }] }),
    ],
    chain: 'ClosedByPolicy > DeniedByPolicy',
    says: 'Policies name the port of the pod',
  },
  'closed dns': {
    objects: [policy({ policyTypes: ['Egress'] }), pod()],
    chain: 'Ready',
    says: 'networkpolicy/web denies all egress\n   no rule allows port 53/UDP',
    state: 'ok',
  },
  'policy without peers': {
    objects: [pod(), policy({ ingress: [{ from: [{ namespaceSelector: { matchLabels: { name: 'shop' } } }] }] })],
    chain: 'PeersMatchNothing',
    says: 'all pods in namespaces with name=shop',
    state: 'waiting',
  },
};

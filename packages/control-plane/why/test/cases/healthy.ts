import { atHost, cronJob, deployment, ingress, object, pod, running, service, workload } from '../objects.ts';

import type { Case } from './case.ts';

export const healthyCases: Readonly<Record<string, Case>> = {
  'healthy pod': {
    objects: [pod({}, { initContainers: [{ name: 'init', image: 'ends' }] })],
    chain: 'Ready',
    says: 'NodeResourcesFit',
    state: 'ok',
  },
  'healthy rollout': {
    objects: [deployment()],
    later: [deployment(running({ image: 'web:2' }))],
    chain: 'Available',
    says: '1 of 1',
    state: 'ok',
  },
  'healthy stateful set': { objects: [workload('StatefulSet')], chain: 'Available', says: '1 of 1', state: 'ok' },
  'healthy service': { objects: [pod(), service()], chain: 'Ready', says: '1 ready endpoint', state: 'ok' },
  'ingress with a certificate': {
    objects: [
      pod(),
      service(),
      object('v1', 'Secret', {
        stringData: { 'tls.crt': '-----BEGIN CERTIFICATE-----', 'tls.key': '-----BEGIN PRIVATE KEY-----' },
      }),
      ingress({ ...atHost('tls.test'), tls: [{ secretName: 'web' }] }),
    ],
    chain: 'NoAddress',
    says: 'the nodes are simulated',
    state: 'waiting',
  },
  'healthy cron job': { objects: [cronJob('ends')], chain: 'Scheduled', says: 'runs next at', state: 'ok' },
};

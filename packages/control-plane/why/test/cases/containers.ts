import { deployment, ingress, needsPassword, object, pod, running, service } from '../objects.ts';

import type { Case } from './case.ts';

const probe = { httpGet: { path: '/health', port: 8080 } };
const mounts = { volumeMounts: [{ name: 'data', mountPath: '/data' }] };

export const containerCases: Readonly<Record<string, Case>> = {
  'wrong image': { objects: [pod({ image: 'typo' })], chain: 'ImageNotFound', says: 'typo:latest: not found' },
  'plain registry': {
    objects: [pod({ image: 'registry.example:5000/plain' })],
    chain: 'RegistryUntrusted',
    says: '{endpoint: ["http://registry.example:5000"]}} in a file for trireme registries set',
  },
  'unknown ca': {
    objects: [pod({ image: 'registry.example/own-ca' })],
    chain: 'RegistryUntrusted',
    says: 'configs: {"registry.example": {tls: {ca_file: FILE}}}',
  },
  'no egress': { objects: [pod({ image: 'outside' })], chain: 'RegistryUnreachable', says: '--egress on' },
  'invalid image name': { objects: [pod({ image: 'Web' })], chain: 'InvalidImageName', says: 'lower case' },
  'missing pull secret': {
    objects: [pod({ image: 'private' }, { imagePullSecrets: [{ name: 'login' }] })],
    chain: 'ImagePullDenied > NotFound',
    says: 'secret/login does not exist',
  },
  'missing secret': {
    objects: [deployment(running(needsPassword), { replicas: 3 }), service(), ingress()],
    chain: 'RoutesAffected > NoEndpoints > ContainerConfigInvalid > NotFound',
    says: '(and 2 like it)',
  },
  'missing key': {
    objects: [
      object('v1', 'ConfigMap', { data: { url: '' } }),
      pod({ env: [{ name: 'URL', valueFrom: { configMapKeyRef: { name: 'web', key: 'URL' } } }] }),
    ],
    chain: 'ContainerConfigInvalid > KeyNotFound',
    says: 'its keys: url',
  },
  'missing config volume': {
    objects: [pod(mounts, { volumes: [{ name: 'data', configMap: { name: 'site' } }] })],
    chain: 'MountFailed > NotFound',
    says: 'configmap/site does not exist',
  },
  'root image': {
    objects: [pod({ image: 'root', securityContext: { runAsNonRoot: true } })],
    chain: 'ContainerConfigInvalid',
    says: 'runAsUser',
  },
  'crash loop': { objects: [pod({ image: 'crashes' })], chain: 'Crashed', says: 'log: cannot reach the database' },
  'ready after a crash': {
    objects: [deployment(running({ image: 'flaky' }))],
    chain: 'PodsUnsettled > PodsUnsettled > Crashed',
    says: 'code 139, SIGSEGV (1 restart)',
  },
  'server that exits': { objects: [pod({ image: 'ends' })], chain: 'ExitsWithoutError', says: 'use a Job' },
  'failing init container': {
    objects: [pod({}, { initContainers: [{ name: 'migrate', image: 'crashes' }] })],
    chain: 'Crashed',
    says: 'init container "migrate" exited with code 3',
  },
  'endless init container': {
    objects: [pod({}, { initContainers: [{ name: 'wait', image: 'web', command: ['sleep', '3600'] }] })],
    chain: 'Initializing',
    says: '-c wait -f',
    state: 'waiting',
  },
  'readiness probe': {
    objects: [pod({ image: 'sick', readinessProbe: probe })],
    chain: 'ReadinessProbeFailed',
    says: '503',
  },
  'liveness probe': {
    objects: [pod({ image: 'sick', livenessProbe: probe })],
    chain: 'LivenessProbeFailed',
    says: 'GET /health on port 8080',
  },
  'startup probe': { objects: [pod({ image: 'sick', startupProbe: probe })], chain: 'StartupProbeFailed', says: '503' },
  'readiness gate': {
    objects: [pod({}, { readinessGates: [{ conditionType: 'example.com/lb' }] })],
    chain: 'ReadinessGate',
    says: 'example.com/lb',
    state: 'waiting',
  },
};

import {
  atHost,
  cronJob,
  ingress,
  needsPassword,
  object,
  pod,
  renamed,
  running,
  selector,
  service,
  workload,
} from '../objects.ts';
import type { Case } from './case.ts';

const rbac = 'rbac.authorization.k8s.io';
const brokenServer = [pod({ image: 'typo' }), service()];
const budget = (spec: object) => object('policy/v1', 'PodDisruptionBudget', { spec: { selector, ...spec } });
const classless = (annotations: object) => ({ ...ingress(atHost('old.test')), metadata: { name: 'web', annotations } });

export const referenceCases: Readonly<Record<string, Case>> = {
  'secret of another namespace': {
    objects: [pod({ envFrom: [{ secretRef: { name: 'vault' } }] })],
    chain: 'ContainerConfigInvalid > NotFound',
    says: 'there is one in: key-of-a-later-run',
  },
  'key of a later run': {
    objects: [
      object('v1', 'Secret', {}, { name: 'vault' }),
      object('v1', 'Secret', { stringData: { pass: 'a' } }, { name: 'db' }),
      cronJob('web', {
        schedule: '0 0 1 7 *',
        jobTemplate: { spec: { template: { spec: running(needsPassword, { restartPolicy: 'Never' }) } } },
      }),
    ],
    chain: 'ReferenceBroken > KeyNotFound',
    says: 'its keys: pass',
  },
  'binding to nothing': {
    objects: [
      object(`${rbac}/v1`, 'Role', {}, { name: 'reader' }),
      object(`${rbac}/v1`, 'RoleBinding', {
        roleRef: { apiGroup: rbac, kind: 'Role', name: 'raeder' },
        subjects: [
          { kind: 'ServiceAccount', name: 'wbe' },
          { kind: 'User', name: 'ann' },
        ],
      }),
    ],
    chain: 'DependencyUnmet > NotFound + NotFound',
    says: 'similar names: reader',
  },
  'rule in the wrong group': {
    objects: [
      object(`${rbac}/v1`, 'Role', {
        rules: [{ apiGroups: [''], resources: ['pods', 'deployments'], verbs: ['get'] }],
      }),
    ],
    chain: 'RuleMatchesNothing',
    says: 'the cluster has deployments in "apps"',
  },
  'stateful set without its service': {
    objects: [workload('StatefulSet', running(), { serviceName: 'db' })],
    chain: 'NoPodNames > NotFound',
    says: 'clusterIP: None',
  },
  'webhook without a server': {
    objects: [
      ...brokenServer,
      object('admissionregistration.k8s.io/v1', 'MutatingWebhookConfiguration', {
        webhooks: [
          {
            name: 'none.example.com',
            clientConfig: { service: { namespace: 'webhook-without-a-server', name: 'web', port: 80 } },
            sideEffects: 'None',
            admissionReviewVersions: ['v1'],
          },
        ],
      }),
    ],
    chain: 'DependencyUnmet > NoEndpoints > ImageNotFound',
    says: 'has a webhook that cannot answer',
  },
  'api without a server': {
    objects: brokenServer,
    later: [
      object(
        'apiregistration.k8s.io/v1',
        'APIService',
        {
          spec: {
            group: 'things.example.org',
            version: 'v1',
            groupPriorityMinimum: 1,
            versionPriority: 1,
            insecureSkipTLSVerify: true,
            service: { namespace: 'api-without-a-server', name: 'web', port: 80 },
          },
        },
        { name: 'v1.things.example.org' },
      ),
    ],
    ask: 'apiservice/v1.things.example.org',
    chain: 'ConditionUnmet > NoEndpoints > ImageNotFound',
    says: 'is not Available',
  },
  'budget without slack': {
    objects: [pod(), budget({ minAvailable: 1 })],
    chain: 'BudgetExhausted',
    says: 'allows no eviction',
  },
  'budget without pods': {
    objects: [renamed('db', pod()), budget({ minAvailable: 1 })],
    chain: 'SelectorMatchesNothing',
    says: 'pod/db has app=db',
    state: 'waiting',
  },
  'class by annotation': {
    objects: [pod(), service(), classless({ 'kubernetes.io/ingress.class': 'kong' })],
    chain: 'RoutesAffected > NotFound',
    says: 'ingressclass/kong does not exist',
  },
  'backend of another namespace': {
    objects: [ingress(atHost('far.test', 'kubernetes'))],
    chain: 'RoutesAffected > NotFound',
    says: 'there is one in: default',
  },
  'secret without a certificate': {
    objects: [
      pod(),
      service(),
      object('v1', 'Secret', { stringData: { cert: 'x' } }),
      ingress({ ...atHost('bare.test'), tls: [{ secretName: 'web' }] }),
    ],
    chain: 'NotServedAsWritten > KeyNotFound',
    says: 'its keys: cert',
  },
  'host of another ingress': {
    objects: [pod(), service(), { ...ingress(atHost('twice.test')), metadata: { name: 'first' } }],
    later: [ingress(atHost('twice.test'))],
    chain: 'NotServedAsWritten',
    says: '/first" has it first',
  },
};

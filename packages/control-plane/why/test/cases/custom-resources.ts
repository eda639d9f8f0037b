import type { ApiObject, ResourceRef } from '@trireme/schema';
import { deployment, type Manifest, needsPassword, object, running, workload } from '../objects.ts';
import type { Case } from './case.ts';

export const definitions: readonly Manifest[] = ['Database', 'Queue', 'Topic'].map((kind) => {
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const versions = [{ name: 'v1', served: true, storage: true, schema }];
  const spec = { group: 'example.com', scope: 'Namespaced', names: { kind, plural }, versions };
  return object('apiextensions.k8s.io/v1', 'CustomResourceDefinition', { spec }, { name: `${plural}.example.com` });
});

export const databases: ResourceRef<ApiObject> = {
  group: 'example.com',
  version: 'v1',
  resource: 'databases',
  kind: 'Database',
  namespaced: true,
};

const database = (status?: object, spec: object = {}) => object('example.com/v1', 'Database', { spec, status });
const conditions = (status: string, ...types: string[]) => ({
  conditions: types.map((type) => ({ type, status, message: 'as reported' })),
});
const rbac = 'rbac.authorization.k8s.io';
const withOperator = (kind: string, container: Readonly<Record<string, unknown>>) => [
  object(`${rbac}/v1`, 'Role', {
    rules: [{ apiGroups: ['example.com'], resources: [`${kind.toLowerCase()}s`], verbs: ['watch'] }],
  }),
  object(`${rbac}/v1`, 'RoleBinding', {
    roleRef: { apiGroup: rbac, kind: 'Role', name: 'web' },
    subjects: [{ kind: 'ServiceAccount', name: 'default' }],
  }),
  deployment(running(container)),
  object('example.com/v1', kind),
];

export const customResourceCases: Readonly<Record<string, Case>> = {
  'unmet condition': {
    objects: [database(conditions('False', 'Ready'))],
    chain: 'ConditionUnmet',
    says: 'is not Ready',
  },
  'negative conditions': {
    objects: [database(conditions('True', 'Degraded', 'Stalled'))],
    chain: 'ConditionUnmet',
    says: 'Stalled=True: as reported',
  },
  'failed phase': {
    objects: [database({ phase: 'Failed', message: 'no storage' })],
    chain: 'ConditionUnmet',
    says: 'no storage',
  },
  'outdated status': {
    objects: [database({ observedGeneration: 0, ...conditions('True', 'Ready') })],
    chain: 'NotObserved',
    says: 'generation 0, but not 1',
  },
  'no operator': {
    objects: [database()],
    chain: 'NoStatus > NoController',
    says: 'start the operator',
    state: 'waiting',
  },
  'broken operator': {
    objects: withOperator('Queue', { image: 'typo' }),
    chain: 'NoStatus > PodsUnavailable > PodsUnavailable > ImageNotFound',
    says: 'deployment/web has 0 of 1',
  },
  'operator of another namespace': {
    objects: withOperator('Topic', { env: [{ name: 'WATCH_NAMESPACE', value: 'other' }] }),
    chain: 'NoStatus > NamespaceNotWatched',
    says: 'WATCH_NAMESPACE=other',
  },
  'reference of a custom resource': {
    objects: [database(conditions('False', 'Ready'), { backup: { passwordSecretRef: { name: 'bucket' } } })],
    chain: 'ConditionUnmet > NotFound',
    says: 'named in spec.backup.passwordSecretRef',
  },
  'owned stateful set': {
    objects: [database(conditions('False', 'Ready'))],
    owned: [workload('StatefulSet', running(needsPassword))],
    chain: 'ConditionUnmet > PodsUnavailable > ContainerConfigInvalid > NotFound',
    says: 'secret/db does not exist',
  },
  'healthy custom resource': {
    objects: [database({ ...conditions('True', 'Ready', 'NoErrors'), phase: 'Running' }, { secretName: 'made-later' })],
    chain: 'Exists',
    says: 'spec.secretName seems to name secret/made-later',
    state: 'ok',
  },
};

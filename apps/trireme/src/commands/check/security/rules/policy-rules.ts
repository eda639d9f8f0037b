import { objectKey } from '@trireme/api-machinery';
import { containersOf } from '@trireme/pod';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { SecurityFacts } from '../facts/security-facts.ts';
import { decide, fail, inapplicable, pass, type Rule, unlessFound } from '../rule.ts';
import { holdersOf, isDefault } from './holders-of.ts';

type Container = Parameters<typeof containersOf>[0]['containers'][number];

/**
 * Checks of rights and workloads. Only the cluster's default objects can fail them; findings about other objects are
 * left to the user.
 */
export const policyRules: readonly Rule[] = [
  {
    id: '5.1.1',
    title: 'Nobody is cluster-admin without need',
    judge: ({ objects }) =>
      unlessFound(
        [...objects.clusterRoleBindings, ...objects.roleBindings]
          .filter(({ roleRef, metadata }) => roleRef.name === 'cluster-admin' && metadata.name !== 'cluster-admin')
          .map(({ metadata }) => metadata.name),
        (names) => decide(`bindings to cluster-admin: ${names}`, 'bind these subjects to a role with fewer rights'),
      ),
  },
  {
    id: '5.1.2',
    title: 'Few can read Secrets',
    judge: ({ rights, objects }) =>
      rights.strangersReadSecrets
        ? fail('every user may read Secrets', 'delete the binding that allows it')
        : held(objects, '', 'secrets', ['get', 'list', 'watch']),
  },
  {
    id: '5.1.3',
    title: 'Roles name what they allow',
    judge({ objects }) {
      const wide = [...objects.clusterRoles, ...objects.roles].filter(({ rules }) =>
        rules?.some(({ resources, verbs }) => resources?.includes('*') && verbs.includes('*')),
      );
      const own = wide.filter((role) => isDefault(role) && role.metadata.name === 'system:kube-controller-manager');
      if (own.length > 0) return fail('system:kube-controller-manager allows everything', 'update the members');
      return unlessFound(
        wide.filter((role) => !isDefault(role)).map(({ metadata }) => metadata.name),
        (names) =>
          decide(`roles with all verbs on all resources: ${names}`, 'list the resources and verbs that are used'),
      );
    },
  },
  {
    id: '5.1.4',
    title: 'Few can create pods',
    judge: ({ rights, objects }) =>
      rights.strangersCreatePods
        ? fail('every user may create pods', 'delete the binding that allows it')
        : held(objects, '', 'pods', ['create']),
  },
  {
    id: '5.1.5',
    title: 'Default service accounts are unused',
    judge: ({ objects }) =>
      unlessFound(
        objects.pods.filter(({ spec }) => (spec.serviceAccountName ?? 'default') === 'default').map(objectKey),
        (names) => decide(`pods with the default account: ${names}`, 'give each workload a service account of its own'),
      ),
  },
  {
    id: '5.1.6',
    title: 'Only pods that use the API have a token',
    judge: ({ objects }) => {
      const mounts = (pod: Pod): boolean => {
        const account = objects.serviceAccounts.find(
          ({ metadata }) =>
            metadata.namespace === pod.metadata.namespace &&
            metadata.name === (pod.spec.serviceAccountName ?? 'default'),
        );
        return pod.spec.automountServiceAccountToken ?? account?.automountServiceAccountToken ?? true;
      };
      return unlessFound(objects.pods.filter(mounts).map(objectKey), (names) =>
        decide(
          `pods with a token: ${names}`,
          'set automountServiceAccountToken: false in pods that do not call the API',
        ),
      );
    },
  },
  {
    id: '5.1.7',
    title: 'system:masters is for emergencies',
    judge: () =>
      decide(
        'admin.kubeconfig is of system:masters, whose rights no role limits',
        'keep it for emergencies, and give people roles of their own',
      ),
  },
  ...(
    [
      ['5.1.8', 'Few can take over rights', 'rbac.authorization.k8s.io', 'clusterroles', ['bind', 'escalate']],
      ['5.1.9', 'Few can create persistent volumes', '', 'persistentvolumes', ['create']],
      ['5.1.10', 'Few can reach kubelets through the API', '', 'nodes/proxy', ['get', 'create']],
      [
        '5.1.11',
        'Few can approve certificates',
        'certificates.k8s.io',
        'certificatesigningrequests/approval',
        ['update', 'patch'],
      ],
      [
        '5.1.12',
        'Few can change webhooks',
        'admissionregistration.k8s.io',
        'validatingwebhookconfigurations',
        ['create', 'update', 'patch'],
      ],
      ['5.1.13', 'Few can issue tokens', '', 'serviceaccounts/token', ['create']],
    ] as const
  ).map(
    ([id, title, group, resource, verbs]): Rule => ({
      id,
      title,
      judge: ({ objects }) => held(objects, group, resource, verbs),
    }),
  ),
  {
    id: '5.2.1',
    title: 'Namespaces with pods have a security standard',
    judge: ({ objects }) => {
      const used = new Set(objects.pods.map(({ metadata }) => metadata.namespace));
      const free = objects.namespaces.filter(
        ({ metadata }) =>
          used.has(metadata.name) &&
          !(metadata.labels?.['pod-security.kubernetes.io/enforce'] ?? '').match(/baseline|restricted/),
      );
      return unlessFound(
        free.map(({ metadata }) => metadata.name),
        (names) =>
          decide(
            `namespaces without a standard: ${names}`,
            'kubectl label ns NAME pod-security.kubernetes.io/enforce=baseline',
          ),
      );
    },
  },
  ofContainers('5.2.2', 'No container is privileged', ({ securityContext }) => securityContext?.privileged === true),
  ofPods('5.2.3', 'No pod sees the processes of its node', ({ spec }) => spec.hostPID === true),
  ofPods('5.2.4', 'No pod shares memory with its node', ({ spec }) => spec.hostIPC === true),
  ofPods('5.2.5', 'No pod uses the network of its node', ({ spec }) => spec.hostNetwork === true),
  ofContainers(
    '5.2.6',
    'No container can gain privileges',
    ({ securityContext }) => securityContext?.allowPrivilegeEscalation !== false,
  ),
  ofContainers(
    '5.2.7',
    'No container runs as root',
    ({ securityContext: own }, { spec: { securityContext: shared } }) =>
      !(own?.runAsNonRoot ?? shared?.runAsNonRoot) && !(own?.runAsUser ?? shared?.runAsUser),
  ),
  ofContainers('5.2.8', 'No container sends raw packets', (container) => !drops(container, 'NET_RAW')),
  ofContainers(
    '5.2.9',
    'No container has additional capabilities',
    ({ securityContext }) => (securityContext?.capabilities?.add ?? []).length > 0,
  ),
  ofContainers(
    '5.2.10',
    'Containers have no capabilities that they do not need',
    (container) => !drops(container, 'ALL'),
  ),
  ...inapplicable('nodes run Linux', { '5.2.11': 'No container is a process of a Windows host' }),
  ofPods('5.2.12', 'No pod mounts folders of its node', ({ spec }) =>
    (spec.volumes ?? []).some(({ hostPath }) => hostPath),
  ),
  ofContainers('5.2.13', 'No container uses a port of its node', ({ ports = [] }) =>
    ports.some(({ hostPort }) => hostPort),
  ),
  {
    id: '5.3.1',
    title: 'The network supports NetworkPolicies',
    judge: ({ objects }) =>
      objects.networkPolicies.areEnforced
        ? pass()
        : decide(
            'this version does not enforce them: every pod reaches every pod',
            'run teams that do not trust each other in clusters of their own',
          ),
  },
  {
    id: '5.3.2',
    title: 'Namespaces with pods have a NetworkPolicy',
    judge: ({ objects: { pods, networkPolicies } }) =>
      unlessFound(
        pods
          .map(({ metadata }) => metadata.namespace ?? '')
          .filter((name) => !networkPolicies.namespaces.includes(name)),
        (names) =>
          decide(`namespaces without one: ${names}`, 'allow the connections that workloads need, and no others'),
      ),
  },
  ofContainers(
    '5.4.1',
    'Secrets are files, not environment variables',
    ({ env = [], envFrom = [] }) =>
      env.some(({ valueFrom }) => valueFrom?.secretKeyRef) || envFrom.some(({ secretRef }) => secretRef),
  ),
  always('5.4.2', 'Secrets can be kept outside of the cluster', 'consider an external store for Secrets'),
  always('5.5.1', 'Images come from known sources', 'check signatures of images with a validating webhook'),
  always('5.6.1', 'Namespaces separate teams and applications', 'give each team or application a namespace'),
  ofContainers(
    '5.6.2',
    'Containers keep their seccomp profile',
    ({ securityContext: own }, { spec: { securityContext: shared } }) =>
      (own?.seccompProfile ?? shared?.seccompProfile)?.type === 'Unconfined',
  ),
  ofContainers(
    '5.6.3',
    'Containers have a security context',
    ({ securityContext: own }, { spec: { securityContext: shared } }) =>
      Object.keys({ ...own, ...shared }).length === 0,
  ),
  ofPods('5.6.4', 'The namespace default is empty', ({ metadata }) => metadata.namespace === 'default'),
];

function held(objects: SecurityFacts['objects'], group: string, resource: string, verbs: readonly string[]) {
  return unlessFound(holdersOf(objects, group, resource, verbs), (names) =>
    decide(`may ${verbs.join(', ')} ${resource}: ${names}`, 'remove the right from those who do not need it'),
  );
}

function ofPods(id: string, title: string, isFound: (pod: Pod) => boolean): Rule {
  return {
    id,
    title,
    judge: ({ objects }) =>
      unlessFound(objects.pods.filter(isFound).map(objectKey), (names) =>
        decide(`not so: ${names}`, 'change these pods, or accept the risk'),
      ),
  };
}

function ofContainers(id: string, title: string, isFound: (container: Container, pod: Pod) => boolean): Rule {
  return ofPods(id, title, (pod) => containersOf(pod.spec).some((container) => isFound(container, pod)));
}

function drops({ securityContext }: Container, capability: string): boolean {
  return (securityContext?.capabilities?.drop ?? []).some((name) => name === 'ALL' || name === capability);
}

function always(id: string, title: string, remedy: string): Rule {
  return { id, title, judge: () => decide('depends on your workloads', remedy) };
}

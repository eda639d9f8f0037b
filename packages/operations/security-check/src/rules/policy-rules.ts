import { objectKey } from '@trireme/api-machinery';
import { containersOf } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { SecurityFacts } from '../facts/security-facts.ts';
import { decide, ifFound, inapplicable, notMeasured, passFor, type Rule } from '../rule.ts';
import { boundSubjects } from './holders-of.ts';

type Container = Pick<Pod['spec']['containers'][number], 'securityContext' | 'ports' | 'env' | 'envFrom'>;

/** Checks of workloads. Their findings are left to the user. */
export const policyRules: readonly Rule[] = [
  {
    id: '5.1.5',
    title: 'Default service accounts are unused',
    judge: ({ objects }) =>
      ifFound(
        [
          ...boundSubjects(objects)
            .filter((subject) => /^ServiceAccount .*\/default$/.test(subject))
            .map((subject) => `a role of ${subject}`),
          ...objects.pods.filter(({ spec }) => (spec.serviceAccountName || 'default') === 'default').map(objectKey),
        ],
        (names) => decide(`uses of default accounts: ${names}`, 'give each workload a service account of its own'),
      ) ?? passFor(objects.pods.length, 'pod'),
  },
  {
    id: '5.1.6',
    title: 'Only pods that use the API have a token',
    // Admission adds the volume when it creates a pod. Later changes of the account do not remove it.
    judge: ({ objects: { pods } }) =>
      ifFound(pods.filter(hasToken).map(objectKey), (names) =>
        decide(
          `pods with a token: ${names}`,
          'set automountServiceAccountToken: false in pods that do not call the API',
        ),
      ) ?? passFor(pods.length, 'pod'),
  },
  {
    id: '5.2.1',
    title: 'Namespaces with pods have a security standard',
    judge({ podSecurity }) {
      const having = (answer: boolean | undefined): readonly string[] =>
        podSecurity.filter(({ isEnforced }) => isEnforced === answer).map(({ namespace }) => namespace);
      return (
        ifFound(having(false), (names) =>
          decide(
            `namespaces that admit a pod with hostPID: ${names}`,
            'kubectl label ns NAME pod-security.kubernetes.io/enforce=baseline, with PodSecurity enabled and no exemption',
          ),
        ) ??
        ifFound(having(undefined), (names) =>
          notMeasured(`a dry run of a pod failed for another reason in ${names}`),
        ) ??
        passFor(podSecurity.length, 'used namespace')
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
  ofContainers('5.2.8', 'No container sends raw packets', (container) => has(container, 'NET_RAW')),
  ofContainers(
    '5.2.9',
    'No container has additional capabilities',
    ({ securityContext }) =>
      securityContext?.privileged === true || (securityContext?.capabilities?.add ?? []).length > 0,
  ),
  ofContainers('5.2.10', 'Containers have no capabilities that they do not need', (container) => has(container, 'ALL')),
  ...inapplicable('nodes run Linux', { '5.2.11': 'No container is a process of a Windows host' }),
  ofPods('5.2.12', 'No pod mounts directories of its node', ({ spec }) =>
    (spec.volumes ?? []).some(({ hostPath }) => hostPath),
  ),
  ofContainers('5.2.13', 'No container uses a port of its node', ({ ports = [] }) =>
    ports.some(({ hostPort }) => hostPort),
  ),
  {
    id: '5.3.2',
    title: 'Namespaces with pods have a NetworkPolicy',
    judge({ objects: { pods, networkPolicies } }) {
      const used = new Set(pods.map(({ metadata }) => metadata.namespace ?? ''));
      const covered = new Set(networkPolicies.map(({ metadata }) => metadata.namespace));
      return (
        ifFound(
          [...used].filter((name) => !covered.has(name)),
          (names) =>
            decide(`namespaces without one: ${names}`, 'allow the connections that workloads need, and no others'),
        ) ?? passFor(used.size, 'used namespace')
      );
    },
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
    ({ securityContext: own }, { spec: { securityContext: shared, nodeName } }, { nodes }) => {
      const profile = own?.seccompProfile ?? shared?.seccompProfile;
      const hasDefault = nodes.every(
        (node) => (nodeName && node.name !== nodeName) || node.configuration?.seccompDefault,
      );
      return own?.privileged === true || (profile ? profile.type === 'Unconfined' : !hasDefault);
    },
  ),
  ofContainers(
    '5.6.3',
    'Containers have a security context',
    ({ securityContext: own }, { spec: { securityContext: shared } }) =>
      Object.keys({ ...own, ...shared }).length === 0,
  ),
  ofPods('5.6.4', 'The namespace default is empty', ({ metadata }) => metadata.namespace === 'default'),
];

function hasToken({ spec }: Pod): boolean {
  return (spec.volumes ?? []).some(({ projected }) =>
    projected?.sources?.some(({ serviceAccountToken }) => serviceAccountToken),
  );
}

function ofPods(id: string, title: string, isFound: (pod: Pod, facts: SecurityFacts) => boolean): Rule {
  return {
    id,
    title,
    judge: (facts) =>
      ifFound(facts.objects.pods.filter((pod) => isFound(pod, facts)).map(objectKey), (names) =>
        decide(`not so: ${names}`, 'change these pods, or accept the risk'),
      ) ?? passFor(facts.objects.pods.length, 'pod'),
  };
}

function ofContainers(
  id: string,
  title: string,
  isFound: (container: Container, pod: Pod, facts: SecurityFacts) => boolean,
): Rule {
  return ofPods(id, title, (pod, facts) =>
    [...containersOf(pod.spec), ...(pod.spec.ephemeralContainers ?? [])].some((container) =>
      isFound(container, pod, facts),
    ),
  );
}

/** For a capability that containers have by default. 'ALL': whether the container keeps the default set. */
function has({ securityContext }: Container, capability: string): boolean {
  const { privileged, capabilities } = securityContext ?? {};
  const isNamed = (names: readonly string[] = []): boolean =>
    names.some((name) => ['ALL', capability].includes(name.toUpperCase().replace(/^CAP_/, '')));
  const isDropped = (capabilities?.drop ?? []).some((name) => name === 'ALL' || name === capability);
  return privileged === true || isNamed(capabilities?.add) || !isDropped;
}

function always(id: string, title: string, remedy: string): Rule {
  return { id, title, judge: () => decide('depends on your workloads', remedy) };
}

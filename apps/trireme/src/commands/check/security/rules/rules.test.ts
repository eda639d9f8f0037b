import type { Pod } from '@trireme/schema/types/core/v1';
import type { ClusterRole, ClusterRoleBinding } from '@trireme/schema/types/rbac/v1';
import { expect, it } from 'vitest';
import type { ClusterObjects, FileRole, MemberFacts, NodeFacts, SecurityFacts } from '../facts/security-facts.ts';
import { rules } from './index.ts';

const closed = { weakSuite: 'none', anonymous: 'closed' } as const;
const member: MemberFacts = {
  name: 'm1',
  flags: {
    'audit-log-maxage': '30',
    'audit-log-maxbackup': '10',
    'audit-log-maxsize': '100',
    'audit-log-path': '/audit.log',
    'audit-policy-file': '(built in)',
    'enable-admission-plugins': '[NamespaceLifecycle,NodeRestriction,PodSecurity,ServiceAccount]',
    'encryption-provider-config': '(built in)',
    'request-timeout': '60s',
    'service-account-extend-token-expiration': 'false',
    'service-account-issuer': '[https://kubernetes.default.svc.cluster.local]',
    'service-account-lookup': 'true',
  },
  api: { weakSuite: 'none', anonymous: 401 },
  etcd: closed,
  peer: closed,
  hasPeerAuthority: true,
  profiling: 404,
  isAudited: true,
};
const node: NodeFacts = {
  name: 'n1',
  configuration: {
    authentication: { anonymous: { enabled: false } },
    authorization: { mode: 'Webhook' },
    streamingConnectionIdleTimeout: '4h0m0s',
    rotateCertificates: true,
    serverTLSBootstrap: true,
    podPidsLimit: 4096,
    seccompDefault: true,
  },
  port: { weakSuite: 'none', anonymous: 401 },
  isVerified: true,
};
const objects: ClusterObjects = {
  clusterRoles: [],
  clusterRoleBindings: [],
  roles: [],
  roleBindings: [],
  serviceAccounts: [],
  namespaces: [{ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } }],
  pods: [],
  networkPolicies: { areEnforced: true, namespaces: [] },
};
const fresh: SecurityFacts = {
  files: [],
  owners: [0],
  members: [member],
  nodes: [node],
  listeners: [{ process: 'proxy', address: '127.0.0.1', port: 10249 }],
  storedSecrets: ['k8s:enc:kms:v2:'],
  rights: { strangersReadSecrets: false, strangersCreatePods: false, nodesReadThemselves: true, rolesApply: true },
  objects,
};

function judge(id: string, facts: SecurityFacts): string {
  const verdict = rules.find((rule) => rule.id === id)?.judge(facts);
  return verdict ? `${verdict.result}: ${'found' in verdict ? verdict.found : ''}` : 'no such rule';
}

it('a sound cluster passes, and each check of the benchmark is there once', () => {
  const failed = rules.filter((rule) => rule.judge(fresh).result === 'fail');
  expect(failed.map(({ id }) => id)).toEqual([]);
  expect(new Set(rules.map(({ id }) => id)).size).toBe(rules.length);
  expect(rules).toHaveLength(133);
});

it.each<[string, FileRole, mode: number, uid: number, string]>([
  ['1.1.9', 'cni', 0o644, 0, '/f has mode 644'],
  ['1.1.10', 'cni', 0o600, 7, '/f belongs to user 7'],
  ['1.1.11', 'store', 0o755, 0, '/f has mode 755'],
  ['1.1.13', 'administrator', 0o640, 0, '/f has mode 640'],
  ['1.1.15', 'controllers', 0o604, 0, '/f has mode 604'],
  ['1.1.19', 'pki', 0o600, 7, '/f belongs to user 7'],
  ['1.1.20', 'certificate', 0o666, 0, '/f has mode 666'],
  ['1.1.21', 'key', 0o640, 0, '/f has mode 640'],
  ['4.1.1', 'service', 0o644, 0, '/f has mode 644'],
  ['4.1.5', 'node credential', 0o644, 0, '/f has mode 644'],
])('%s finds wrong files', (id, role, mode, uid, found) => {
  expect(judge(id, { ...fresh, files: [{ role, path: '/f', mode, uid }] })).toBe(`fail: ${found}`);
  expect(judge(id, { ...fresh, files: [{ role, path: '/f', mode: 0o600, uid: 0 }] })).toBe('pass: ');
});

it.each<[string, Partial<MemberFacts>, string]>([
  ['1.2.1', { api: { weakSuite: 'none', anonymous: 403 } }, 'an anonymous request for /api gets 403 (m1)'],
  ['1.2.2', { flags: { 'token-auth-file': '/t' } }, '--token-auth-file is /t (m1)'],
  [
    '1.2.10',
    { flags: { 'enable-admission-plugins': '[AlwaysAdmit]' } },
    '--enable-admission-plugins is [AlwaysAdmit] (m1)',
  ],
  ['1.2.14', { flags: {} }, '--enable-admission-plugins is not set (m1)'],
  ['1.2.15', { profiling: 200 }, '/debug/pprof/ answers 200 (m1)'],
  ['1.2.16', { flags: {} }, 'there is no audit log (m1)'],
  ['1.2.16', { isAudited: false }, 'the audit log lacks a request of this check (m1)'],
  ['1.2.17', { flags: { 'audit-log-maxage': '7' } }, '--audit-log-maxage is 7 (m1)'],
  ['1.2.20', { flags: { 'request-timeout': '0s' } }, '--request-timeout is 0s (m1)'],
  ['1.2.24', { api: undefined }, 'no answer from m1'],
  ['1.2.27', { flags: {} }, '--encryption-provider-config is not set (m1)'],
  ['1.2.29', { api: { weakSuite: 'TLS_X', anonymous: 401 } }, 'the API accepts TLS_X (m1)'],
  ['2.2', { etcd: { weakSuite: 'none', anonymous: 200 } }, 'clients without a certificate get answers from m1'],
  ['2.5', { peer: { weakSuite: 'none', anonymous: 404 } }, 'clients without a certificate get answers from m1'],
  ['2.7', { hasPeerAuthority: false }, 'members trust the authority of API clients (m1)'],
  ['3.2.1', { flags: {} }, 'there is no audit policy (m1)'],
  ['3.2.2', { isAudited: false }, 'the audit log lacks a change by this check (m1)'],
])('%s judges members', (id, changed, found) => {
  expect(judge(id, { ...fresh, members: [{ ...member, ...changed }] })).toBe(`fail: ${found}`);
});

it.each<[string, Partial<NodeFacts>, string]>([
  ['1.2.4', { configuration: undefined }, 'kubelets that refuse the API server: n1'],
  ['1.2.5', { isVerified: false }, 'its certificate is of another authority (n1)'],
  ['1.3.6', { configuration: {} }, 'certificates end after a year: n1'],
  ['4.2.1', { port: { weakSuite: 'none', anonymous: 200 } }, 'an anonymous request gets 200 (n1)'],
  ['4.2.2', { configuration: { authorization: { mode: 'AlwaysAllow' } } }, 'authorization.mode is AlwaysAllow (n1)'],
  ['4.2.4', { configuration: { readOnlyPort: 10255 } }, 'port 10255 is open (n1)'],
  ['4.2.5', { configuration: { streamingConnectionIdleTimeout: '0s' } }, 'they never end (n1)'],
  ['4.2.10', { configuration: {} }, 'certificates end after a year (n1)'],
  ['4.2.12', { port: { weakSuite: 'TLS_X', anonymous: 401 } }, 'accepts TLS_X (n1)'],
  ['4.2.13', { configuration: { podPidsLimit: -1 } }, 'pods can use all process ids (n1)'],
  ['4.2.14', { configuration: { seccompDefault: false } }, 'containers run unconfined (n1)'],
  ['4.2.14', { configuration: undefined }, 'no answer from n1'],
])('%s judges nodes', (id, changed, found) => {
  expect(judge(id, { ...fresh, nodes: [{ ...node, ...changed }] })).toBe(`fail: ${found}`);
});

it.each<[string, Partial<SecurityFacts>, string]>([
  ['1.2.6', { rights: { ...fresh.rights, strangersReadSecrets: true } }, 'a user without roles may read Secrets'],
  [
    '1.2.7',
    { rights: { ...fresh.rights, nodesReadThemselves: false } },
    'the Node authorizer does not answer for nodes',
  ],
  ['1.2.8', { rights: { ...fresh.rights, rolesApply: false } }, 'roles have no effect'],
  ['1.2.28', { storedSecrets: [''] }, '1 Secrets with no encryption'],
  ['1.2.28', { storedSecrets: ['k8s:enc:identity:v1:'] }, '1 Secrets with k8s:enc:identity:v1:'],
  [
    '1.3.7',
    { listeners: [{ process: 'controllers', address: '0.0.0.0', port: 1 }] },
    'scheduler and controllers listen on 0.0.0.0:1',
  ],
  ['4.3.1', { listeners: [{ process: 'proxy', address: '::', port: 10249 }] }, 'the proxy serves metrics at :::10249'],
  ['5.1.4', { rights: { ...fresh.rights, strangersCreatePods: true } }, 'every user may create pods'],
])('%s judges the cluster', (id, changed, found) => {
  expect(judge(id, { ...fresh, ...changed })).toBe(`fail: ${found}`);
});

const role = (name: string, apiGroup: string, resource: string, verb: string): ClusterRole => ({
  apiVersion: 'rbac.authorization.k8s.io/v1',
  kind: 'ClusterRole',
  metadata: { name },
  rules: [{ apiGroups: [apiGroup], resources: [resource], verbs: [verb] }],
});
const boundTo = (roleName: string, user: string): ClusterRoleBinding => ({
  apiVersion: 'rbac.authorization.k8s.io/v1',
  kind: 'ClusterRoleBinding',
  metadata: { name: `${user}-binding` },
  roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: roleName },
  subjects: [{ kind: 'User', name: user }],
});

it('shows who has far-reaching rights', () => {
  const given = (clusterRole: ClusterRole, user = 'ann'): SecurityFacts => ({
    ...fresh,
    objects: {
      ...objects,
      clusterRoles: [clusterRole],
      clusterRoleBindings: [boundTo(clusterRole.metadata.name, user)],
    },
  });
  expect(judge('5.1.1', given(role('cluster-admin', '*', '*', '*')))).toBe(
    'decide: bindings to cluster-admin: ann-binding',
  );
  expect(judge('5.1.2', given(role('r', '', 'secrets', 'list')))).toBe('decide: may get, list, watch secrets: ann');
  expect(judge('5.1.2', given(role('r', 'apps', 'secrets', 'list')))).toBe('pass: ');
  expect(judge('5.1.2', given(role('r', '', 'secrets', 'list'), 'system:x'))).toBe('pass: ');
  expect(judge('5.1.3', given(role('r', '*', '*', '*')))).toBe('decide: roles with all verbs on all resources: r');
  expect(judge('1.3.3', given(role('system:kube-controller-manager', '*', '*', '*')))).toBe(
    'fail: all controllers are one user with all rights',
  );
});

type Spec = Partial<Pod['spec']>;
type Container = Partial<Pod['spec']['containers'][number]>;

/** A pod that no check mentions. */
function podWith(spec: Spec, container: Container): Pod {
  const securityContext = { runAsNonRoot: true, allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'web', namespace: 'shop' },
    spec: {
      serviceAccountName: 'web',
      automountServiceAccountToken: false,
      containers: [{ name: 'a', securityContext, ...container }],
      ...spec,
    },
  };
}

it.each<[string, Spec, Container]>([
  ['5.1.5', { serviceAccountName: 'default' }, {}],
  ['5.1.6', { automountServiceAccountToken: true }, {}],
  ['5.2.2', {}, { securityContext: { privileged: true } }],
  ['5.2.3', { hostPID: true }, {}],
  ['5.2.4', { hostIPC: true }, {}],
  ['5.2.5', { hostNetwork: true }, {}],
  ['5.2.6', {}, { securityContext: {} }],
  ['5.2.7', {}, { securityContext: {} }],
  ['5.2.8', {}, { securityContext: {} }],
  ['5.2.9', {}, { securityContext: { capabilities: { add: ['NET_ADMIN'] } } }],
  ['5.2.10', {}, { securityContext: { capabilities: { drop: ['NET_RAW'] } } }],
  ['5.2.12', { volumes: [{ name: 'v', hostPath: { path: '/' } }] }, {}],
  ['5.2.13', {}, { ports: [{ containerPort: 1, hostPort: 1 }] }],
  ['5.4.1', {}, { envFrom: [{ secretRef: { name: 's' } }] }],
  ['5.6.2', { securityContext: { seccompProfile: { type: 'Unconfined' } } }, {}],
  ['5.6.3', {}, { securityContext: {} }],
])('%s shows pods for the user to decide', (id, spec, container) => {
  const having = (pod: Pod): SecurityFacts => ({ ...fresh, objects: { ...objects, pods: [pod] } });
  expect(judge(id, having(podWith(spec, container)))).toMatch(/^decide: .*shop\/web$/);
  expect(judge(id, having(podWith({}, {})))).toBe('pass: ');
});

it('3.1.3 applies once a member accepts bootstrap tokens', () => {
  const members = [{ ...member, flags: { 'enable-bootstrap-token-auth': 'true' } }];
  expect(judge('3.1.3', { ...fresh, members })).toBe('decide: the API accepts bootstrap tokens');
});

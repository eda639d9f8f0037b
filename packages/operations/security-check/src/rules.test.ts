import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { ClusterRole, PolicyRule, Role, RoleBinding, Subject } from '@trireme/schema/types/rbac/v1';
import { describe, expect, it } from 'vitest';
import type { ClusterObjects, FileRole, MemberFacts, NodeFacts, SecurityFacts } from './index.ts';
import { countResults, defaultPolicy, renderReport, rules } from './index.ts';

const closed = { isTls: true, isOverdue: false, weakSuite: 'none', anonymous: 'closed' } as const;
const port = { ...closed, anonymous: 401 };
const flags = {
  'audit-log-maxage': '30',
  'audit-log-maxbackup': '10',
  'audit-log-maxsize': '100',
  'audit-log-path': '/audit.log',
  'authorization-mode': '[Node,RBAC]',
  'enable-admission-plugins': '[NamespaceLifecycle,NodeRestriction,PodSecurity,ServiceAccount]',
};
const member: MemberFacts = {
  name: 'm1',
  flags,
  api: port,
  etcd: closed,
  peer: closed,
  hasPeerCa: true,
  hasTokenKey: true,
  foreignClient: 401,
  profiling: 404,
  audited: { change: true, secretRead: true },
  secretsProvider: 'kms',
  loopListeners: [],
};
const local = {
  agentListeners: [{ address: '::', port: 10250 }],
  proxyListeners: [{ address: '127.0.0.1', port: 10249 }],
  hasProxy: true,
  isClientOverdue: false,
};
const node: NodeFacts = {
  name: 'n1',
  isSimulated: false,
  configuration: { streamingConnectionIdleTimeout: '4h0m0s', podPidsLimit: 4096, seccompDefault: true },
  kubeletPort: 10250,
  port,
  isVerified: true,
  foreignClient: 401,
  withoutRights: 403,
  local,
};
const objects: ClusterObjects = { ...defaultPolicy, pods: [], networkPolicies: [] };
const rights = {
  strangersReadSecrets: false,
  strangersCreatePods: false,
  node: { readsItself: true, readsOtherSecrets: false },
  rolesApply: true,
};
const fresh: SecurityFacts = {
  files: [],
  owners: [0],
  members: [member],
  nodes: [node],
  storedSecrets: { kms: 1 },
  podSecurity: [],
  rights,
  objects,
};

/** These pages are generated from the commands. */
const references = globSync(join(import.meta.dirname, '../../../../docs/reference/{commands,settings}.md'));
const knownFlags = references.flatMap((page) => readFileSync(page, 'utf8').match(/--[\w-]+/g) ?? []);

/** Every test also checks that the remedy names only flags that exist. */
function judge(id: string, facts: SecurityFacts): string {
  const verdict = rules.find((rule) => rule.id === id)?.judge(facts);
  const named = verdict && 'remedy' in verdict ? (verdict.remedy.match(/--[\w-]+/g) ?? []) : [];
  expect(named.filter((flag) => !knownFlags.includes(flag))).toEqual([]);
  return verdict ? `${verdict.result}: ${verdict.found}` : 'no such rule';
}

const idsWith = (result: string, facts: SecurityFacts): readonly string[] =>
  rules.map(({ id }) => id).filter((id) => judge(id, facts).startsWith(result));

it('a sound cluster has no failure, and each check of the benchmark is there once', () => {
  expect(idsWith('fail', fresh)).toEqual([]);
  expect(idsWith('pass', fresh)).toEqual(
    expect.arrayContaining(['5.1.1', '5.1.2', '5.1.3', '5.1.4', '5.1.8', '5.1.13']),
  );
  expect(new Set(rules.map(({ id }) => id)).size).toBe(rules.length);
  expect(rules).toHaveLength(133);
});

it('every check that passes can also fail', () => {
  const everything = { apiGroups: ['*'], resources: ['*'], verbs: ['*'] };
  const open = { isTls: false, isOverdue: true, weakSuite: 'TLS_X', anonymous: 403 };
  const listeners = [{ address: '::', port: 10249 }];
  const broken: SecurityFacts = {
    ...granted(everything, group('system:authenticated'), user('system:kube-controller-manager')),
    members: [
      {
        name: 'm1',
        flags: {},
        api: open,
        etcd: open,
        peer: open,
        hasPeerCa: false,
        hasTokenKey: false,
        foreignClient: 200,
        profiling: 200,
        audited: { change: false, secretRead: false },
        secretsProvider: 'identity',
        loopListeners: listeners,
      },
    ],
    nodes: [
      {
        ...node,
        configuration: {},
        port: open,
        isVerified: false,
        foreignClient: 403,
        withoutRights: 200,
        local: { ...local, agentListeners: listeners, proxyListeners: listeners },
      },
      { ...node, configuration: undefined },
    ],
    storedSecrets: { identity: 1 },
    rights: { ...rights, strangersReadSecrets: true, node: { readsItself: false, readsOtherSecrets: false } },
  };
  const found = [...idsWith('fail', broken), ...idsWith('decide', broken)];
  expect(idsWith('pass', fresh).filter((id) => !found.includes(id))).toEqual([]);
});

it('nothing passes without an observation', () => {
  const silent = { name: 'm1' } as MemberFacts;
  const objects = {
    clusterRoles: [],
    clusterRoleBindings: [],
    roles: [],
    roleBindings: [],
    pods: [],
    networkPolicies: [],
  };
  const facts = {
    ...fresh,
    members: [silent],
    nodes: [{ name: 'n1' } as NodeFacts],
    storedSecrets: undefined,
    objects,
  };
  // Access reviews and the list of bindings remain, without which the command ends with an error.
  expect(idsWith('pass', facts)).toEqual(['1.2.6', '1.2.7', '1.3.3']);
});

it('the report counts a repeated measurement once, and all results apart', () => {
  const results = rules.map(({ id, title, judge }) => ({ id, title, verdict: judge(fresh) }));
  expect(idsWith('repeated', fresh)).toEqual(['1.2.5', '1.4.2']);
  expect(Object.values(countResults(results)).reduce((sum, count) => sum + count)).toBe(133);
  expect(renderReport(results)).toMatch(
    /0 failed, \d+ for you to decide, 0 not measured, 16 by design, 2 repeated, \d+ not applicable\n$/,
  );
});

it.each<[string, FileRole, mode: number, uid: number, string]>([
  ['1.1.9', 'cni', 0o644, 0, '/f has mode 644'],
  ['1.1.10', 'cni', 0o600, 7, '/f belongs to user 7'],
  ['1.1.11', 'store', 0o755, 0, '/f has mode 755'],
  ['1.1.13', 'administrator', 0o640, 0, '/f has mode 640'],
  ['1.1.15', 'scheduler', 0o604, 0, '/f has mode 604'],
  ['1.1.19', 'pki', 0o600, 7, '/f belongs to user 7'],
  ['1.1.20', 'certificate', 0o666, 0, '/f has mode 666'],
  ['1.1.21', 'key', 0o640, 0, '/f has mode 640'],
  ['4.1.1', 'service', 0o644, 0, '/f has mode 644'],
  ['4.1.5', 'node credential', 0o644, 0, '/f has mode 644'],
])('%s finds wrong files', (id, role, mode, uid, found) => {
  expect(judge(id, { ...fresh, files: [{ role, path: '/f', mode, uid }] })).toBe(`fail: ${found}`);
  expect(judge(id, { ...fresh, files: [{ role, path: '/f', mode: 0o600, uid: 0 }] })).toBe('pass: 1 file');
});

it.each<[string, Partial<MemberFacts>, string]>([
  ['1.2.1', { api: { ...port, anonymous: 403 } }, 'fail: an anonymous request for /api gets 403 (m1)'],
  ['1.2.6', { flags: { 'authorization-mode': '[RBAC,AlwaysAllow]' } }, 'fail: every request is allowed'],
  ['1.2.8', { flags: { 'authorization-mode': '[RBAC,AlwaysAllow]' } }, 'fail: roles have no effect'],
  ['5.1.9', { flags: { 'authorization-mode': '[AlwaysAllow]' } }, 'fail: every user may create persistent volumes'],
  ['5.1.2', { flags: { 'authorization-mode': '[RBAC,Webhook]' } }, 'not measured'],
  ['1.2.14', { flags: {} }, 'fail: the admission plugin NodeRestriction is off (m1)'],
  ['1.2.16', { audited: { change: false, secretRead: true } }, 'fail: the audit log lacks a change'],
  ['1.2.16', { flags: { 'audit-log-path': '-' }, audited: undefined }, 'not measured'],
  ['1.2.17', { flags: { 'audit-log-maxage': '7' } }, 'fail: --audit-log-maxage is 7 (m1)'],
  ['1.2.17', { flags: { 'audit-log-maxage': '0' } }, 'pass: 1 member'],
  ['1.2.24', { api: undefined }, 'fail: no answer from m1'],
  ['1.2.25', { api: { ...port, anonymous: 200 } }, 'not measured'],
  ['1.2.27', { secretsProvider: 'identity' }, 'fail: new Secrets are stored in plain text (m1)'],
  ['1.2.27', { secretsProvider: 'unknown' }, 'not measured'],
  ['1.2.29', { api: { ...port, weakSuite: 'TLS_X' } }, 'fail: the API accepts TLS_X (m1)'],
  ['1.3.7', { loopListeners: undefined }, 'not measured'],
  [
    '1.4.2',
    { loopListeners: [{ address: '0.0.0.0', port: 1 }] },
    'fail: scheduler and controllers listen on 0.0.0.0:1',
  ],
  ['2.1', { etcd: 'not served' }, 'not applicable'],
  ['2.2', { etcd: { ...closed, anonymous: 200 } }, 'fail: the port does not demand a certificate (m1)'],
  ['2.2', { etcd: { ...closed, isTls: false } }, 'fail: the port does not demand a certificate (m1)'],
  ['2.5', { peer: undefined }, 'fail: no answer from m1'],
  ['3.2.2', { audited: { change: true, secretRead: false } }, 'fail: the audit log lacks a read of a Secret'],
])('%s judges a member with %j', (id, changed, verdict) => {
  expect(judge(id, { ...fresh, members: [{ ...member, ...changed }] })).toContain(verdict);
});

it.each<[string, Partial<NodeFacts>, string]>([
  ['1.2.4', { configuration: undefined }, 'fail: the API server cannot read from the kubelet (n1)'],
  ['1.2.5', { isVerified: false }, 'fail: its certificate has expired or is of another CA (n1)'],
  ['1.3.6', { port: { ...port, isOverdue: true } }, 'fail: its certificate is overdue for renewal (n1)'],
  ['4.2.2', { withoutRights: 'no certificate' }, 'not measured'],
  ['4.2.4', { local: undefined }, 'not measured'],
  ['4.2.5', { configuration: { streamingConnectionIdleTimeout: '0s' } }, 'fail: they never end (n1)'],
  ['4.2.10', {}, 'by design'],
  ['4.2.10', { local: { ...local, isClientOverdue: true } }, 'fail: its certificate is overdue'],
  ['4.2.13', { configuration: { podPidsLimit: -1 } }, 'fail: pods can use all process ids (n1)'],
  ['4.2.13', { isSimulated: true }, 'not applicable'],
  ['4.2.14', { configuration: undefined }, 'fail: no answer from n1'],
  ['4.3.1', { local: { ...local, proxyListeners: undefined } }, 'not measured'],
  ['5.3.1', { isSimulated: true }, 'not applicable'],
  ['5.3.1', { local: { ...local, hasProxy: false } }, 'fail: the proxy that enforces them does not run (n1)'],
])('%s judges a node with %j', (id, changed, verdict) => {
  expect(judge(id, { ...fresh, nodes: [{ ...node, ...changed }] })).toContain(verdict);
});

it.each<[string, Partial<SecurityFacts>, string]>([
  [
    '1.2.7',
    { rights: { ...rights, node: { readsItself: true, readsOtherSecrets: true } } },
    'fail: a node may read Secrets',
  ],
  ['1.2.8', { rights: { ...rights, rolesApply: false } }, 'fail: roles have no effect'],
  [
    '1.2.28',
    { storedSecrets: { kms: 600, identity: 1, aesgcm: 2 } },
    'fail: Secrets: 1 with no encryption, 2 with aesgcm',
  ],
  ['1.2.28', { storedSecrets: { identity: 0 } }, 'not applicable: there are no Secrets'],
  ['4.2.4', { nodes: [node, { ...node, local: undefined }] }, 'not measured'],
  ['5.1.4', { rights: { ...rights, strangersCreatePods: true } }, 'fail: every user may create pods'],
  [
    '5.2.1',
    { podSecurity: [{ namespace: 'a', isEnforced: false }] },
    'decide: namespaces that admit a pod with hostPID: a',
  ],
  ['5.2.1', { podSecurity: [{ namespace: 'a', isEnforced: undefined }] }, 'not measured'],
  ['5.2.2', {}, 'not applicable: there are no pods'],
])('%s judges a cluster with %j', (id, changed, verdict) => {
  expect(judge(id, { ...fresh, ...changed })).toContain(verdict);
});

const user = (name: string): Subject => ({ kind: 'User', name });
const group = (name: string): Subject => ({ kind: 'Group', name });
const account = (name: string): Subject => ({ kind: 'ServiceAccount', namespace: 'kube-system', name });
const allowing = (apiGroup: string, resource: string, verb: string): PolicyRule => ({
  apiGroups: [apiGroup],
  resources: [resource],
  verbs: [verb],
});
const withObjects = (changed: Partial<ClusterObjects>): SecurityFacts => ({
  ...fresh,
  objects: { ...objects, ...changed },
});

/** A Role and its binding that look like the defaults of a cluster. */
function granted(rule: PolicyRule, ...subjects: Subject[]): SecurityFacts {
  const metadata = { name: 'system:x', namespace: 'shop', labels: { 'kubernetes.io/bootstrapping': 'rbac-defaults' } };
  return withObjects({
    roles: [...objects.roles, { metadata, rules: [rule] } as unknown as Role],
    roleBindings: [
      ...objects.roleBindings,
      { metadata, roleRef: { kind: 'Role', name: 'system:x' }, subjects } as unknown as RoleBinding,
    ],
  });
}

describe('rights', () => {
  const readSecrets = allowing('', 'secrets', 'get');

  it.each<[Subject, string]>([
    [
      group('system:serviceaccounts'),
      'fail: may read Secrets: Group system:serviceaccounts (RoleBinding shop/system:x)',
    ],
    [group('system:authenticated'), 'fail'],
    [group('system:unauthenticated'), 'fail'],
    [user('system:anonymous'), 'fail'],
    [group('system:serviceaccounts:shop'), 'decide'],
    [group('system:nodes'), 'decide'],
    [user('system:ann'), 'decide'],
    [user('system:kube-scheduler'), 'decide'],
    [user('system:masters'), 'decide'],
    [account('default'), 'decide'],
    // It may read the Secrets of kube-system only.
    [account('token-cleaner'), 'decide'],
    [{ kind: 'ServiceAccount', name: 'web' }, 'decide: may read Secrets: ServiceAccount shop/web'],
    [group('system:masters'), 'pass'],
  ])('a Role on Secrets for %j', (subject, verdict) => {
    expect(judge('5.1.2', granted(readSecrets, subject))).toContain(verdict);
  });

  it.each<[string, PolicyRule, string]>([
    ['5.1.1', allowing('*', '*', '*'), 'decide'],
    ['5.1.2', allowing('*', '*', 'watch'), 'decide'],
    ['5.1.2', { ...readSecrets, resourceNames: ['one'] }, 'decide'],
    ['5.1.2', allowing('apps', 'secrets', 'get'), 'pass'],
    ['5.1.3', allowing('', 'pods', '*'), 'decide: roles with wildcards: shop/system:x'],
    ['5.1.4', allowing('apps', 'deployments', 'patch'), 'decide'],
    ['5.1.8', allowing('', 'groups', 'impersonate'), 'decide'],
    ['5.1.8', allowing('rbac.authorization.k8s.io', 'roles', 'escalate'), 'decide'],
    ['5.1.10', allowing('', '*/proxy', 'get'), 'decide'],
    ['5.1.12', allowing('admissionregistration.k8s.io', 'mutatingwebhookconfigurations', 'delete'), 'decide'],
  ])('%s with the rule %j', (id, rule, verdict) => {
    expect(judge(id, granted(rule, user('ann')))).toContain(verdict);
  });

  it('finds a rule that was added to a default role', () => {
    const edited = (role: ClusterRole): ClusterRole =>
      role.metadata.name === 'system:discovery' ? { ...role, rules: [allowing('', 'secrets', '*')] } : role;
    const facts = withObjects({ clusterRoles: objects.clusterRoles.map(edited) });
    expect(judge('5.1.2', facts)).toContain('fail: may read Secrets: Group system:authenticated');
    expect(judge('5.1.3', facts)).toBe('decide: roles with wildcards: system:discovery');
  });

  it('finds a subject that was added to a default binding', () => {
    const clusterRoleBindings = objects.clusterRoleBindings.map((binding) =>
      binding.metadata.name === 'cluster-admin'
        ? { ...binding, subjects: [group('system:masters'), user('ann')] }
        : binding,
    );
    expect(judge('5.1.1', withObjects({ clusterRoleBindings }))).toBe(
      'decide: may do everything: User ann (ClusterRoleBinding cluster-admin)',
    );
  });

  it("finds a pod with a controller's account, and a default account with a role", () => {
    const pod = {
      ...podWith({ serviceAccountName: 'token-cleaner' }, {}),
      metadata: { name: 'a', namespace: 'kube-system' },
    };
    expect(judge('5.1.2', withObjects({ pods: [pod] }))).toContain(
      'decide: may read Secrets: ServiceAccount kube-system/token-cleaner',
    );
    expect(judge('5.1.5', granted(readSecrets, account('default')))).toContain('decide');
  });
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
  ['5.1.6', { volumes: [{ name: 'v', projected: { sources: [{ serviceAccountToken: { path: 't' } }] } }] }, {}],
  ['5.2.2', {}, { securityContext: { privileged: true } }],
  ['5.2.2', { ephemeralContainers: [{ name: 'debug', securityContext: { privileged: true } }] }, {}],
  ['5.2.3', { hostPID: true }, {}],
  ['5.2.4', { hostIPC: true }, {}],
  ['5.2.5', { hostNetwork: true }, {}],
  ['5.2.6', {}, { securityContext: {} }],
  ['5.2.7', {}, { securityContext: {} }],
  ['5.2.8', {}, { securityContext: {} }],
  ['5.2.8', {}, { securityContext: { capabilities: { drop: ['ALL'], add: ['NET_RAW'] } } }],
  ['5.2.8', {}, { securityContext: { privileged: true, capabilities: { drop: ['ALL'] } } }],
  ['5.2.9', {}, { securityContext: { capabilities: { add: ['NET_ADMIN'] } } }],
  ['5.2.10', {}, { securityContext: { capabilities: { drop: ['NET_RAW'] } } }],
  ['5.2.12', { volumes: [{ name: 'v', hostPath: { path: '/' } }] }, {}],
  ['5.2.13', {}, { ports: [{ containerPort: 1, hostPort: 1 }] }],
  ['5.4.1', {}, { envFrom: [{ secretRef: { name: 's' } }] }],
  ['5.6.2', { securityContext: { seccompProfile: { type: 'Unconfined' } } }, {}],
  ['5.6.2', {}, { securityContext: { privileged: true } }],
  ['5.6.3', {}, { securityContext: {} }],
])('%s shows pods for the user to decide', (id, spec, container) => {
  const having = (pod: Pod): SecurityFacts => ({ ...fresh, objects: { ...objects, pods: [pod] } });
  expect(judge(id, having(podWith(spec, container)))).toMatch(/^decide: .*shop\/web$/);
  expect(judge(id, having(podWith({}, {})))).toBe('pass: 1 pod');
});

it('5.6.2 finds a pod without a profile on a node without a default', () => {
  const facts = {
    ...withObjects({ pods: [podWith({ nodeName: 'n1' }, {})] }),
    nodes: [{ ...node, configuration: {} }],
  };
  expect(judge('5.6.2', facts)).toBe('decide: not so: shop/web');
});

it('3.1.3 applies once a member accepts bootstrap tokens', () => {
  const members = [{ ...member, flags: { 'enable-bootstrap-token-auth': 'true' } }];
  expect(judge('3.1.3', { ...fresh, members })).toBe('decide: the API accepts bootstrap tokens');
});

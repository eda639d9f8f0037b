import type { BootstrapRole, Subjects } from './bootstrap-role.ts';
import { events, read, rule } from './bootstrap-role.ts';
import { controllerAccounts } from './controller-roles.ts';

/** A default Role and its RoleBinding. */
export interface NamespaceRole extends BootstrapRole {
  readonly namespace: string;
  /** The name of the binding, if the role has another one. */
  readonly bindingName?: string;
  readonly subjects: Subjects;
}

const namespace = 'kube-system';
const user = (name: string): Subjects[number] => ({ kind: 'User', name });
const account = (name: string): Subjects[number] => ({ kind: 'ServiceAccount', name, namespace });

const authenticationReader = 'extension-apiserver-authentication-reader';

const lockLeader = (component: string, more: Subjects = []): NamespaceRole => ({
  name: `system::leader-locking-${component}`,
  namespace,
  rules: [
    rule('coordination.k8s.io', 'leases', [...read, 'create', 'update']),
    rule('coordination.k8s.io', 'leasecandidates', [...read, 'create', 'update']),
  ],
  subjects: [user(`system:${component}`), account(component), ...more],
});

export const namespaceRoles: readonly NamespaceRole[] = [
  {
    // Each node resolves the cluster's DNS names itself. Its proxy publishes that in Service kube-system/kube-dns and in an
    // EndpointSlice of its own. RBAC cannot limit a creation to a name, because the name is not known when the request is
    // authorized.
    name: 'system:cluster-dns-publisher',
    namespace,
    rules: [
      rule('', 'services', ['create']),
      rule('', 'services', ['get', 'patch', 'update'], ['kube-dns']),
      rule('discovery.k8s.io', 'endpointslices', ['create', 'get', 'patch', 'update']),
    ],
    subjects: [user('system:kube-proxy')],
  },
  {
    // The DNS server of each node reads the custom hosts, zones and rewrites.
    name: 'system:cluster-dns-reader',
    namespace,
    rules: [rule('', 'configmaps', read, ['trireme-dns-applied'])],
    subjects: [user('system:kube-proxy')],
  },
  {
    // Each node answers the challenges for automatic certificates.
    name: 'system:acme-challenge-reader',
    namespace,
    rules: [rule('', 'configmaps', read, ['trireme-acme'])],
    subjects: [user('system:kube-proxy')],
  },
  {
    // Each node publishes its HTTP data path in an EndpointSlice, while it has one.
    name: 'system:ingress-publisher',
    namespace,
    rules: [rule('discovery.k8s.io', 'endpointslices', ['create', 'delete', 'get', 'update'])],
    subjects: [user('system:kube-proxy')],
  },
  {
    // Aggregated API servers read how to authenticate users. Their manifests bind this role by its name.
    name: authenticationReader,
    namespace,
    rules: [rule('', 'configmaps', read, ['extension-apiserver-authentication'])],
    bindingName: `system::${authenticationReader}`,
    subjects: [user('system:kube-controller-manager'), user('system:kube-scheduler')],
  },
  {
    // The process of the built-in controllers acts as the account of each.
    name: 'system:controller-accounts',
    namespace,
    rules: [rule('', 'serviceaccounts', ['impersonate'], [...controllerAccounts, 'bootstrap-signer', 'token-cleaner'])],
    subjects: [user('system:kube-controller-manager')],
  },
  lockLeader('kube-controller-manager', [account('leader-election-controller')]),
  lockLeader('kube-scheduler'),
  {
    name: 'system:controller:bootstrap-signer',
    namespace,
    rules: [rule('', 'secrets', read)],
    subjects: [account('bootstrap-signer')],
  },
  {
    name: 'system:controller:bootstrap-signer',
    namespace: 'kube-public',
    rules: [rule('', 'configmaps', read), rule('', 'configmaps', ['update'], ['cluster-info']), events],
    subjects: [account('bootstrap-signer')],
  },
  {
    name: 'system:controller:cloud-provider',
    namespace,
    rules: [rule('', 'configmaps', [...read, 'create'])],
    subjects: [account('cloud-provider')],
  },
  {
    name: 'system:controller:token-cleaner',
    namespace,
    rules: [rule('', 'secrets', [...read, 'delete']), events],
    subjects: [account('token-cleaner')],
  },
];

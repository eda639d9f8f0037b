import { type BootstrapRole, events, every, paths, read, readWrite, rule, type Subjects } from './bootstrap-role.ts';
import { nodeRules } from './node-rules.ts';

const user = (name: string): Subjects => [{ kind: 'User', name }];
const groups = (...names: readonly string[]): Subjects => names.map((name) => ({ kind: 'Group', name }));

const publicPaths = '/healthz /livez /readyz /version /version/';
const discoveryPaths = '/api /api/* /apis /apis/* /healthz /livez /openapi /openapi/* /readyz /version /version/';

/** Roles of cluster components and well-known add-ons. */
export const componentRoles: readonly BootstrapRole[] = [
  {
    name: 'system:basic-user',
    rules: [
      rule('authorization.k8s.io', 'selfsubjectaccessreviews selfsubjectrulesreviews', ['create']),
      rule('authentication.k8s.io', 'selfsubjectreviews', ['create']),
    ],
    subjects: groups('system:authenticated'),
  },
  { name: 'system:discovery', rules: [paths(discoveryPaths)], subjects: groups('system:authenticated') },
  {
    name: 'system:public-info-viewer',
    rules: [paths(publicPaths)],
    subjects: groups('system:authenticated', 'system:unauthenticated'),
  },
  {
    name: 'system:cluster-trust-bundle-discovery',
    rules: [rule('certificates.k8s.io', 'clustertrustbundles', read)],
    subjects: groups('system:serviceaccounts'),
  },
  {
    name: 'system:service-account-issuer-discovery',
    rules: [
      paths('/.well-known/openid-configuration /.well-known/openid-configuration/ /openid/v1/jwks /openid/v1/jwks/'),
    ],
    subjects: groups('system:serviceaccounts'),
  },
  {
    name: 'system:monitoring',
    rules: [
      paths('/flagz /healthz /healthz/* /livez /livez/* /metrics /metrics/slis /readyz /readyz/* /statusz'),
      rule('', 'nodes/metrics', ['get']),
    ],
    subjects: groups('system:monitoring'),
  },
  {
    name: 'system:auth-delegator',
    rules: [
      rule('authentication.k8s.io', 'tokenreviews', ['create']),
      rule('authorization.k8s.io', 'subjectaccessreviews', ['create']),
    ],
  },
  {
    name: 'system:kubelet-api-admin',
    rules: [
      rule('', 'nodes', read),
      rule('', 'nodes', ['proxy']),
      rule('', 'nodes/log nodes/metrics nodes/proxy nodes/stats', every),
      rule('', 'nodes/configz nodes/healthz nodes/pods', every),
    ],
  },
  // It has no subjects: the node authorizer applies the same rules to each node's own objects.
  { name: 'system:node', rules: nodeRules, subjects: [] },
  {
    name: 'system:node-problem-detector',
    rules: [rule('', 'nodes', ['get']), rule('', 'nodes/status', ['patch']), events],
  },
  {
    name: 'system:node-proxier',
    rules: [
      rule('', 'endpoints services', ['list', 'watch']),
      rule('', 'nodes', read),
      events,
      rule('discovery.k8s.io', 'endpointslices', ['list', 'watch']),
      rule('networking.k8s.io', 'servicecidrs', ['list', 'watch']),
    ],
    subjects: [{ kind: 'User', name: 'system:kube-proxy' }],
  },
  {
    // The proxy of each node also enforces network policies.
    name: 'system:network-policy-enforcer',
    rules: [
      rule('', 'namespaces pods', ['list', 'watch']),
      rule('networking.k8s.io', 'networkpolicies', ['list', 'watch']),
    ],
    subjects: [{ kind: 'User', name: 'system:kube-proxy' }],
  },
  {
    // The proxy of each node also serves Ingresses and Gateways. The node authorizer lets it read their certificates.
    name: 'system:ingress-data-path',
    rules: [
      rule('networking.k8s.io', 'ingresses ingressclasses', ['list', 'watch']),
      rule('traefik.io', 'middlewares serverstransports tlsoptions tlsstores', ['list', 'watch']),
      rule(
        'gateway.networking.k8s.io',
        'backendtlspolicies gatewayclasses gateways grpcroutes httproutes listenersets referencegrants tcproutes tlsroutes udproutes',
        ['list', 'watch'],
      ),
    ],
    subjects: [{ kind: 'User', name: 'system:kube-proxy' }],
  },
  {
    name: 'system:node-bootstrapper',
    rules: [rule('certificates.k8s.io', 'certificatesigningrequests', ['create', ...read])],
    subjects: groups('system:bootstrappers'),
  },
  {
    name: 'system:kube-scheduler',
    rules: [
      events,
      rule('coordination.k8s.io', 'leases', ['create']),
      rule('coordination.k8s.io', 'leases', ['get', 'list', 'update', 'watch', 'patch'], ['kube-scheduler']),
      rule('coordination.k8s.io', 'leasecandidates', readWrite),
      rule('', 'nodes', read),
      rule('', 'pods', ['delete', ...read]),
      rule('', 'bindings pods/binding', ['create']),
      rule('', 'pods/status', ['patch', 'update']),
      rule('', 'replicationcontrollers services', read),
      rule(['apps', 'extensions'], 'replicasets', read),
      rule('apps', 'statefulsets', read),
      rule('policy', 'poddisruptionbudgets', read),
      rule('scheduling.k8s.io', 'podgroups', read),
      rule('', 'persistentvolumeclaims persistentvolumes', read),
      rule('', 'namespaces', read),
      rule('storage.k8s.io', 'csidrivers csinodes csistoragecapacities storageclasses volumeattachments', read),
      rule('resource.k8s.io', 'deviceclasses devicetaintrules resourceslices', read),
      rule('resource.k8s.io', 'resourceclaims', ['create', 'delete', 'patch', 'update', ...read]),
      rule('resource.k8s.io', 'resourceclaims/status', ['patch', 'update', ...read]),
      rule('resource.k8s.io', 'resourceclaims/binding', ['patch', 'update']),
      rule('', 'pods/finalizers', ['update']),
      rule('authentication.k8s.io', 'tokenreviews', ['create']),
      rule('authorization.k8s.io', 'subjectaccessreviews', ['create']),
    ],
    subjects: user('system:kube-scheduler'),
  },
  {
    // For what all controllers share. Each has an account of its own for the rest.
    name: 'system:kube-controller-manager',
    rules: [
      events,
      rule('coordination.k8s.io', 'leases', ['create']),
      rule('coordination.k8s.io', 'leases', ['get', 'update'], ['kube-controller-manager', 'trireme-controllers']),
      rule('', 'secrets serviceaccounts', ['create', 'get', 'patch', 'update']),
      rule('', 'secrets', ['delete']),
      rule('', 'configmaps namespaces', ['get']),
      rule('', 'serviceaccounts/token', ['create']),
      rule('authentication.k8s.io', 'tokenreviews', ['create']),
      rule('authorization.k8s.io', 'subjectaccessreviews', ['create']),
      rule('*', '*', ['list', 'watch']),
    ],
    subjects: user('system:kube-controller-manager'),
  },
  {
    name: 'system:kube-dns',
    rules: [
      rule('', 'endpoints services namespaces pods nodes', ['list', 'watch', 'get']),
      rule('discovery.k8s.io', 'endpointslices', ['list', 'watch']),
    ],
    subjects: [
      { kind: 'ServiceAccount', name: 'kube-dns', namespace: 'kube-system' },
      { kind: 'User', name: 'system:kube-dns' },
    ],
  },
  { name: 'system:kube-aggregator', rules: [rule('', 'endpoints services', read)] },
  {
    name: 'system:heapster',
    rules: [rule('', 'events namespaces nodes pods', read), rule('extensions', 'deployments', read)],
  },
  {
    name: 'system:persistent-volume-provisioner',
    rules: [
      rule('', 'persistentvolumes', ['create', 'delete', ...read]),
      rule('', 'persistentvolumeclaims', ['update', ...read]),
      rule('storage.k8s.io', 'storageclasses', read),
      rule('', 'events', ['watch']),
      events,
    ],
  },
  {
    name: 'system:volume-scheduler',
    rules: [
      rule('', 'persistentvolumes', ['patch', 'update', ...read]),
      rule('storage.k8s.io', 'storageclasses', read),
      rule('', 'persistentvolumeclaims', ['patch', 'update', ...read]),
    ],
    subjects: user('system:kube-scheduler'),
  },
  ...['nodeclient', 'selfnodeclient'].map((subresource) => ({
    name: `system:certificates.k8s.io:certificatesigningrequests:${subresource}`,
    rules: [rule('certificates.k8s.io', `certificatesigningrequests/${subresource}`, ['create'])],
  })),
  ...['kube-apiserver-client', 'kube-apiserver-client-kubelet', 'kubelet-serving', 'legacy-unknown'].map((signer) => ({
    name: `system:certificates.k8s.io:${signer}-approver`,
    rules: [rule('certificates.k8s.io', 'signers', ['approve'], [`kubernetes.io/${signer}`])],
  })),
];

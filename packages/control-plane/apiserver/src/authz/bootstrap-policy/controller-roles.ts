import type { PolicyRule } from '@trireme/schema/types/rbac/v1';
import { type BootstrapRole, events, read, rule } from './bootstrap-role.ts';

/**
 * What each controller may do, by the name of its service account, as upstream. The built-in controllers act as these
 * accounts, and so does a kube-controller-manager with `--use-service-account-credentials`. A few of them send patches
 * where upstream's send updates, so they have both verbs.
 */
const permissions: Readonly<Record<string, readonly PolicyRule[]>> = {
  'attachdetach-controller': [
    rule('', 'persistentvolumeclaims persistentvolumes', ['list', 'watch']),
    rule('', 'nodes', read),
    rule('', 'nodes/status', ['patch', 'update']),
    rule('', 'pods', ['list', 'watch']),
    events,
    rule('storage.k8s.io', 'volumeattachments', [...read, 'create', 'delete']),
    rule('storage.k8s.io', 'csidrivers', read),
    rule('storage.k8s.io', 'csinodes', read),
  ],
  'certificate-controller': [
    rule('certificates.k8s.io', 'certificatesigningrequests', [...read, 'delete']),
    rule('certificates.k8s.io', 'certificatesigningrequests/approval certificatesigningrequests/status', ['update']),
    rule('certificates.k8s.io', 'signers', ['approve'], ['kubernetes.io/kube-apiserver-client-kubelet']),
    rule(
      'certificates.k8s.io',
      'signers',
      ['sign'],
      [
        'kubernetes.io/kube-apiserver-client',
        'kubernetes.io/kube-apiserver-client-kubelet',
        'kubernetes.io/kubelet-serving',
        'kubernetes.io/legacy-unknown',
      ],
    ),
    rule('authorization.k8s.io', 'subjectaccessreviews', ['create']),
    events,
  ],
  'clusterrole-aggregation-controller': [
    rule('rbac.authorization.k8s.io', 'clusterroles', [...read, 'escalate', 'patch', 'update']),
  ],
  'cronjob-controller': [
    rule('batch', 'cronjobs', [...read, 'update']),
    rule('batch', 'jobs', [...read, 'create', 'delete', 'patch', 'update']),
    rule('batch', 'cronjobs/status', ['update']),
    rule('batch', 'cronjobs/finalizers', ['update']),
    rule('', 'pods', ['delete', 'list', 'watch']),
    events,
  ],
  'daemon-set-controller': [
    rule(['apps', 'extensions'], 'daemonsets', read),
    rule(['apps', 'extensions'], 'daemonsets/status', ['update']),
    rule(['apps', 'extensions'], 'daemonsets/finalizers', ['update']),
    rule('', 'nodes', ['list', 'watch']),
    rule('', 'pods', ['create', 'delete', 'list', 'patch', 'watch']),
    rule('', 'pods/binding', ['create']),
    rule('apps', 'controllerrevisions', [...read, 'create', 'delete', 'patch', 'update']),
    events,
  ],
  'deployment-controller': [
    rule(['apps', 'extensions'], 'deployments', [...read, 'update']),
    rule(['apps', 'extensions'], 'deployments/status', ['update']),
    rule(['apps', 'extensions'], 'deployments/finalizers', ['update']),
    rule(['apps', 'extensions'], 'replicasets', [...read, 'create', 'delete', 'patch', 'update']),
    rule('', 'pods', [...read, 'update']),
    events,
  ],
  'device-taint-eviction-controller': [
    rule('', 'pods', [...read, 'delete']),
    rule('', 'pods/status', ['patch', 'update']),
    rule('resource.k8s.io', 'resourceclaims', read),
    rule('resource.k8s.io', 'resourceslices', read),
    rule('resource.k8s.io', 'deviceclasses', read),
    events,
    rule('resource.k8s.io', 'devicetaintrules/status', ['patch', 'update']),
    rule('resource.k8s.io', 'devicetaintrules', read),
  ],
  'disruption-controller': [
    rule(['apps', 'extensions'], 'deployments', read),
    rule(['apps', 'extensions'], 'replicasets', read),
    rule('', 'replicationcontrollers', read),
    rule('policy', 'poddisruptionbudgets', read),
    rule('apps', 'statefulsets', read),
    rule('policy', 'poddisruptionbudgets/status', ['update']),
    rule('', 'pods/status', ['patch', 'update']),
    rule('*', '*/scale', ['get']),
    events,
  ],
  'endpoint-controller': [
    rule('', 'pods services', read),
    rule('', 'endpoints', [...read, 'create', 'delete', 'update']),
    rule('', 'endpoints/restricted', ['create']),
    events,
  ],
  'endpointslice-controller': [
    rule('', 'nodes pods services', read),
    rule('', 'services/finalizers', ['update']),
    rule('discovery.k8s.io', 'endpointslices', [...read, 'create', 'delete', 'update']),
    events,
  ],
  'endpointslicemirroring-controller': [
    rule('', 'endpoints services', read),
    rule('', 'services/finalizers', ['update']),
    rule('', 'endpoints/finalizers', ['update']),
    rule('discovery.k8s.io', 'endpointslices', [...read, 'create', 'delete', 'update']),
    events,
  ],
  'ephemeral-volume-controller': [
    rule('', 'pods', read),
    rule('', 'pods/finalizers', ['update']),
    rule('', 'persistentvolumeclaims', [...read, 'create']),
    events,
  ],
  'expand-controller': [
    rule('', 'persistentvolumes', [...read, 'patch', 'update']),
    rule('', 'persistentvolumeclaims/status', ['patch', 'update']),
    rule('', 'persistentvolumeclaims', read),
    events,
  ],
  'generic-garbage-collector': [rule('*', '*', [...read, 'delete', 'patch', 'update']), events],
  'horizontal-pod-autoscaler': [
    rule('autoscaling', 'horizontalpodautoscalers', read),
    rule('autoscaling', 'horizontalpodautoscalers/status', ['update']),
    rule('*', '*/scale', ['get', 'update']),
    rule('', 'pods', ['list', 'watch']),
    rule('metrics.k8s.io', 'pods', ['list', 'watch']),
    rule('custom.metrics.k8s.io', '*', read),
    rule('external.metrics.k8s.io', '*', read),
    events,
  ],
  'job-controller': [
    rule('batch', 'jobs', [...read, 'patch', 'update']),
    rule('batch', 'jobs/status', ['update']),
    rule('batch', 'jobs/finalizers', ['update']),
    rule('', 'pods', ['create', 'delete', 'list', 'patch', 'watch']),
    events,
  ],
  'legacy-service-account-token-cleaner': [
    rule('', 'configmaps', ['get'], ['kube-apiserver-legacy-service-account-token-tracking']),
    rule('', 'secrets', ['delete', 'patch']),
  ],
  'namespace-controller': [
    rule('', 'namespaces', [...read, 'delete']),
    rule('', 'namespaces/finalize namespaces/status', ['update']),
    rule('*', '*', [...read, 'delete', 'deletecollection']),
  ],
  'node-controller': [
    rule('', 'nodes', [...read, 'delete', 'patch', 'update']),
    rule('', 'nodes/status', ['patch', 'update']),
    rule('', 'pods/status', ['patch', 'update']),
    rule('', 'pods', [...read, 'delete']),
    rule('coordination.k8s.io', 'leases', read),
    events,
  ],
  'persistent-volume-binder': [
    rule('', 'persistentvolumes', [...read, 'create', 'delete', 'update']),
    rule('', 'persistentvolumes/status', ['patch', 'update']),
    rule('', 'persistentvolumeclaims', [...read, 'update']),
    rule('', 'persistentvolumeclaims/status', ['patch', 'update']),
    rule('', 'pods', [...read, 'create', 'delete']),
    rule('storage.k8s.io', 'storageclasses', read),
    rule('', 'nodes', ['list', 'watch']),
    events,
    rule('', 'events', ['watch']),
  ],
  'pod-garbage-collector': [
    rule('', 'pods', ['delete', 'list', 'watch']),
    rule('', 'nodes', read),
    rule('', 'pods/status', ['patch']),
  ],
  'pv-protection-controller': [rule('', 'persistentvolumes', [...read, 'update']), events],
  'pvc-protection-controller': [
    rule('', 'persistentvolumeclaims', [...read, 'update']),
    rule('', 'persistentvolumeclaims/status', ['update']),
    rule('', 'pods', read),
    events,
  ],
  'replicaset-controller': [
    rule(['apps', 'extensions'], 'replicasets', [...read, 'update']),
    rule(['apps', 'extensions'], 'replicasets/status', ['update']),
    rule(['apps', 'extensions'], 'replicasets/finalizers', ['update']),
    rule('', 'pods', ['create', 'delete', 'list', 'patch', 'watch']),
    events,
  ],
  'replication-controller': [
    rule('', 'replicationcontrollers', [...read, 'update']),
    rule('', 'replicationcontrollers/status', ['update']),
    rule('', 'replicationcontrollers/finalizers', ['update']),
    rule('', 'pods', ['create', 'delete', 'list', 'patch', 'watch']),
    events,
  ],
  'resource-claim-controller': [
    rule('', 'pods', read),
    rule('', 'pods/finalizers', ['update']),
    rule('resource.k8s.io', 'resourceclaims', [...read, 'create', 'delete']),
    rule('resource.k8s.io', 'resourceclaims resourceclaims/status', ['patch', 'update']),
    rule('', 'pods/status', ['patch', 'update']),
    events,
    rule('resource.k8s.io', 'resourceclaims/binding', ['patch', 'update']),
  ],
  'resourcequota-controller': [
    rule('*', '*', ['list', 'watch']),
    rule('', 'resourcequotas/status', ['update']),
    events,
  ],
  'kube-apiserver-serving-clustertrustbundle-publisher': [
    rule('certificates.k8s.io', 'signers', ['attest'], ['kubernetes.io/kube-apiserver-serving']),
    rule('certificates.k8s.io', 'clustertrustbundles', ['create', 'delete', 'list', 'update', 'watch']),
    events,
  ],
  podcertificaterequestcleaner: [rule('certificates.k8s.io', 'podcertificaterequests', [...read, 'delete'])],
  'storage-version-migrator-controller': [
    rule('*', '*', ['list', 'patch']),
    rule('apiextensions.k8s.io', 'customresourcedefinitions', ['get']),
    rule('apiextensions.k8s.io', 'customresourcedefinitions/status', ['patch']),
    rule('storagemigration.k8s.io', 'storageversionmigrations/status', ['update']),
  ],
  'root-ca-cert-publisher': [rule('', 'configmaps', ['create', 'update']), events],
  'route-controller': [rule('', 'nodes', ['list', 'watch']), rule('', 'nodes/status', ['patch']), events],
  'selinux-warning-controller': [
    events,
    rule('', 'persistentvolumes', read),
    rule('', 'persistentvolumeclaims', read),
    rule('', 'pods', read),
    rule('storage.k8s.io', 'csidrivers', read),
  ],
  'service-account-controller': [rule('', 'serviceaccounts', ['create']), events],
  'service-cidrs-controller': [
    rule('networking.k8s.io', 'servicecidrs', [...read, 'patch', 'update']),
    rule('networking.k8s.io', 'servicecidrs/finalizers', ['patch', 'update']),
    rule('networking.k8s.io', 'servicecidrs/status', ['patch', 'update']),
    rule('networking.k8s.io', 'ipaddresses', read),
    events,
  ],
  'service-controller': [
    rule('', 'services', read),
    rule('', 'services/status', ['patch', 'update']),
    rule('', 'nodes', ['list', 'watch']),
    events,
  ],
  'statefulset-controller': [
    rule('', 'pods', ['list', 'watch']),
    rule('apps', 'statefulsets', read),
    rule('apps', 'statefulsets/status', ['update']),
    rule('apps', 'statefulsets/finalizers', ['update']),
    rule('', 'pods', ['create', 'delete', 'get', 'patch', 'update']),
    rule('apps', 'controllerrevisions', [...read, 'create', 'delete', 'patch', 'update']),
    rule('', 'persistentvolumeclaims', [...read, 'create']),
    rule('', 'persistentvolumeclaims', ['delete', 'patch', 'update']),
    rule('', 'pods/finalizers', ['update']),
    events,
  ],
  'ttl-after-finished-controller': [rule('batch', 'jobs', [...read, 'delete']), events],
  'ttl-controller': [rule('', 'nodes', ['list', 'patch', 'update', 'watch']), events],
  'validatingadmissionpolicy-status-controller': [
    rule('admissionregistration.k8s.io', 'validatingadmissionpolicies', read),
    rule('admissionregistration.k8s.io', 'validatingadmissionpolicies/status', ['get', 'patch', 'update']),
    events,
  ],
  'volumeattributesclass-protection-controller': [
    rule('', 'persistentvolumeclaims', read),
    rule('', 'persistentvolumes', read),
    rule('storage.k8s.io', 'volumeattributesclasses', [...read, 'update']),
    events,
  ],
};

/** Controllers that a kube-controller-manager does not have. */
const ownPermissions: typeof permissions = {
  'acme-controller': [
    rule('', 'secrets', ['create', 'update']),
    rule('', 'secrets', ['delete'], ['trireme-acme-account']),
    rule('', 'configmaps', ['create']),
    rule('', 'configmaps', ['delete', 'update'], ['trireme-acme']),
    events,
  ],
  'cluster-dns-controller': [
    rule('', 'configmaps', ['create']),
    rule('', 'configmaps', ['delete', 'update'], ['trireme-dns-applied']),
    rule('discovery.k8s.io', 'endpointslices', ['create']),
    rule('discovery.k8s.io', 'endpointslices', ['delete', 'update'], ['trireme-dns-remote']),
    events,
  ],
  'config-rollout-controller': [
    rule('apps', 'daemonsets deployments statefulsets', ['patch']),
    // The digests of each workload's configuration are in a Secret.
    rule('', 'secrets', ['create', 'delete', 'update']),
    events,
  ],
  'rollback-controller': [rule('apps', 'deployments', ['update']), rule('apps', 'replicasets', ['patch']), events],
  'flow-schema-controller': [rule('flowcontrol.apiserver.k8s.io', 'flowschemas/status', ['update'])],
  'gateway-controller': [
    rule('apiextensions.k8s.io', 'customresourcedefinitions', ['create', 'patch', 'update']),
    rule('gateway.networking.k8s.io', 'gatewayclasses', ['create']),
    rule('gateway.networking.k8s.io', 'backendtlspolicies/status listenersets/status', ['update']),
    rule('gateway.networking.k8s.io', 'tcproutes/status tlsroutes/status udproutes/status', ['update']),
    rule('', 'services', ['create', 'delete', 'update']),
    rule('discovery.k8s.io', 'endpointslices', ['create', 'delete', 'update']),
    events,
    rule('gateway.networking.k8s.io', 'gatewayclasses/status gateways/status grpcroutes/status httproutes/status', [
      'update',
    ]),
  ],
  'failover-controller': [
    rule('', 'pods', ['delete', 'patch']),
    rule('coordination.k8s.io', 'leases', ['update']),
    events,
  ],
  'ingress-controller': [
    rule('', 'services', ['create', 'delete', 'update']),
    rule('networking.k8s.io', 'ingressclasses', ['create', 'delete']),
    rule('networking.k8s.io', 'ingresses/status', ['update']),
    events,
  ],
  'local-path-provisioner': [
    rule('', 'persistentvolumes', [...read, 'create', 'delete', 'update']),
    rule('', 'persistentvolumeclaims', [...read, 'update']),
    // Nodes create and remove the directories of volumes.
    rule('', 'nodes/proxy', ['create']),
    events,
  ],
  'replicated-volume-controller': [
    rule('', 'persistentvolumes', ['create', 'delete', 'update']),
    rule('', 'persistentvolumeclaims', ['update']),
    rule('', 'pods', ['delete']),
    rule('storage.k8s.io', 'csidrivers', ['create']),
    events,
  ],
};

/** Service accounts in kube-system. */
export const controllerAccounts: readonly string[] = Object.keys({ ...permissions, ...ownPermissions });

/** A role for each controller's account. */
export const controllerRoles: readonly BootstrapRole[] = Object.entries({ ...permissions, ...ownPermissions }).map(
  ([account, rules]) => ({
    name: `system:controller:${account}`,
    rules,
    subjects: [{ kind: 'ServiceAccount', name: account, namespace: 'kube-system' }],
  }),
);

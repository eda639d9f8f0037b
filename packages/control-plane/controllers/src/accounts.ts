import { getOwn } from '@trireme/base';
import type { Controller } from './controller.ts';

/** Undefined: the controller uses the credentials of the controller manager itself, as upstream's does. */
const accounts: Readonly<Record<string, string | undefined>> = {
  'backend-tls-policy': 'gateway-controller',
  'bootstrap-signer': 'bootstrap-signer',
  'bootstrap-token-cleaner': 'token-cleaner',
  'certificate-cleaner': 'certificate-controller',
  'cloud-node': 'node-controller',
  'cloud-route': 'route-controller',
  'cloud-service': 'service-controller',
  daemonset: 'daemon-set-controller',
  'device-taint-rule': 'device-taint-eviction-controller',
  'disruption-condition': 'disruption-controller',
  'default-gateway-class': 'gateway-controller',
  'gateway-class': 'gateway-controller',
  'gateway-definitions': 'gateway-controller',
  'gateway-service': 'gateway-controller',
  'generic-garbage-collector': 'generic-garbage-collector',
  'horizontal-pod-autoscaler': 'horizontal-pod-autoscaler',
  'grpc-route': 'gateway-controller',
  'http-route': 'gateway-controller',
  'job-orphan': 'job-controller',
  'kube-apiserver-serving-clustertrustbundle-publisher': 'kube-apiserver-serving-clustertrustbundle-publisher',
  'podcertificaterequest-cleaner': 'podcertificaterequestcleaner',
  'listener-set': 'gateway-controller',
  'local-path-provisioner': 'local-path-provisioner',
  'node-ipam': 'node-controller',
  'node-lifecycle': 'node-controller',
  'node-ttl': 'ttl-controller',
  persistentvolume: 'persistent-volume-binder',
  'pod-garbage-collector': 'pod-garbage-collector',
  'pvc-unused': 'pvc-protection-controller',
  'pod-resource-claims': 'resource-claim-controller',
  'remote-dns': 'cluster-dns-controller',
  replicationcontroller: 'replication-controller',
  'root-ca-certificate-publisher': 'root-ca-cert-publisher',
  'service-cidr': 'service-cidrs-controller',
  'taint-eviction': 'node-controller',
  'tcp-route': 'gateway-controller',
  'tls-route': 'gateway-controller',
  'traefik-definitions': 'gateway-controller',
  'udp-route': 'gateway-controller',
  'token-cleaner': 'legacy-service-account-token-cleaner',
  tokens: undefined,
  'vac-protection': 'volumeattributesclass-protection-controller',
  'volume-expand': 'expand-controller',
};

/**
 * The service account in kube-system that a controller acts as. Its permissions are those of the role
 * 'system:controller:ACCOUNT', as with kube-controller-manager's `--use-service-account-credentials`.
 */
export function accountOf({ name }: Pick<Controller, 'name'>): string | undefined {
  return Object.hasOwn(accounts, name) ? getOwn(accounts, name) : `${name}-controller`;
}

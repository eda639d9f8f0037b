import { splitRanges } from '@trireme/base';
import { traefikDefinitions } from '@trireme/http-routing';
import type { AcmeClient } from '@trireme/ports';
import { createAcmeController } from './acme/reconcile.ts';
import { createAttachDetachController } from './attach-detach/reconcile.ts';
import { createBootstrapSigner, createBootstrapTokenCleaner } from './bootstrap-token/reconcile.ts';
import { createCertificateCleaner, createPodCertificateCleaner } from './certificate-cleaner/reconcile.ts';
import type { Cloud } from './cloud/cloud.ts';
import { createCloudNodeController } from './cloud/reconcile-node.ts';
import { createCloudRouteController } from './cloud/reconcile-routes.ts';
import { createCloudServiceController } from './cloud/reconcile-service.ts';
import { createClusterDnsController } from './cluster-dns/reconcile.ts';
import { createRemoteDnsController } from './cluster-dns/reconcile-remote.ts';
import { createClusterRoleAggregationController } from './cluster-role-aggregation/reconcile.ts';
import { createConfigRolloutController } from './config-rollout/reconcile.ts';
import type { Controller } from './controller.ts';
import { createCronJobController } from './cronjob/reconcile.ts';
import { createDaemonSetController } from './daemonset/reconcile.ts';
import { createDeploymentController } from './deployment/reconcile.ts';
import { createDeviceTaintEvictionController } from './device-taint-eviction/reconcile.ts';
import { createDeviceTaintRuleController } from './device-taint-eviction/reconcile-rule.ts';
import { createDisruptionController } from './disruption/reconcile.ts';
import { createDisruptionConditionController } from './disruption/reconcile-condition.ts';
import { createEndpointsController } from './endpoints/reconcile.ts';
import { createEndpointSliceController } from './endpointslice/reconcile.ts';
import { createEndpointSliceMirroringController } from './endpointslice-mirroring/reconcile.ts';
import { createEphemeralVolumeController } from './ephemeral-volume/reconcile.ts';
import { createFailoverController } from './failover/reconcile.ts';
import { createFlowSchemaController } from './flow-schema/reconcile.ts';
import { createGarbageCollector } from './garbage-collector/reconcile.ts';
import { createDefinitionsController } from './gateway/definitions.ts';
import { createGatewayControllers } from './gateway/reconcile.ts';
import { createHorizontalPodAutoscalerController } from './horizontal-pod-autoscaler/reconcile.ts';
import { createIngressController } from './ingress/reconcile.ts';
import { createJobController } from './job/reconcile.ts';
import { createJobOrphanController } from './job/reconcile-orphans.ts';
import { createLocalPathProvisioner } from './local-path/reconcile.ts';
import { createNamespaceController } from './namespace/reconcile.ts';
import { createNodeIpamController, type NodeIpamOptions } from './node-ipam/reconcile.ts';
import { createNodeLifecycleController } from './node-lifecycle/reconcile.ts';
import { createNodeTtlController } from './node-ttl/reconcile.ts';
import { createPersistentVolumeController } from './persistent-volume/reconcile.ts';
import { createPodGarbageCollector } from './pod-gc/reconcile.ts';
import { createReplicaSetController } from './replicaset/reconcile.ts';
import { createReplicatedVolumeController } from './replicated-volume/reconcile.ts';
import { createReplicationControllerController } from './replicationcontroller/reconcile.ts';
import { createResourceClaimController } from './resource-claim/reconcile.ts';
import { createPodClaimsController } from './resource-claim/reconcile-pod.ts';
import { createResourceQuotaController } from './resource-quota/reconcile.ts';
import { createRollbackController } from './rollback/reconcile.ts';
import { createRootCaController } from './root-ca/reconcile.ts';
import { createServingTrustBundleController } from './root-ca/reconcile-trust-bundle.ts';
import type { RootCaOptions } from './root-ca/root-ca.ts';
import { createServiceAccountController } from './service-account/reconcile.ts';
import { createServiceAccountTokenController } from './service-account-token/reconcile.ts';
import { createServiceCidrController } from './service-cidr/reconcile.ts';
import { createServiceLoadBalancerController, type LoadBalancerAddresses } from './service-load-balancer/reconcile.ts';
import { createStatefulSetController } from './statefulset/reconcile.ts';
import { createStorageProtectionControllers } from './storage-protection/reconcile.ts';
import { createUnusedClaimController } from './storage-protection/reconcile-unused.ts';
import { createStorageVersionMigrator } from './storage-version-migration/reconcile.ts';
import { createTaintEvictionController } from './taint-eviction/reconcile.ts';
import { createTokenCleaner } from './token-cleaner/reconcile.ts';
import { createTtlAfterFinishedController } from './ttl-after-finished/reconcile.ts';
import { createVolumeExpandController } from './volume-expand/reconcile.ts';

export interface OwnControllersOptions {
  /** Its hooks decide which controllers for clouds run. The host calls them. */
  readonly cloud?: Cloud | undefined;
  /** The ranges of all pods, with a comma between them. Needed for the routes of a cloud. */
  readonly podCidr?: string | undefined;
  /** Default: those of the cloud's load balancers, otherwise those of the nodes. */
  readonly loadBalancerAddresses?: LoadBalancerAddresses | undefined;
  /** Gets the certificates of Ingresses and Gateways. 'off' removes the state of earlier orders. */
  readonly acme?: AcmeClient | 'off' | undefined;
  /** Whether the nodes serve Ingresses. Default 'on'. Only a given 'on' creates the kinds of Traefik, such as Middleware. */
  readonly ingress?: 'on' | 'off' | undefined;
  /** Whether the cluster has the Gateway API. Default 'off'. */
  readonly gatewayApi?: 'on' | 'off' | undefined;
}

export interface ControllersOptions extends OwnControllersOptions, RootCaOptions {
  /** Absent: nodes have their pod addresses from elsewhere. */
  readonly nodeIpam?: NodeIpamOptions | undefined;
}

/** All controllers of a cluster. To add one, create a directory and add a line here. */
export function createControllers(options: ControllersOptions): readonly Controller[] {
  return [
    createDeploymentController(),
    createReplicaSetController(),
    createDaemonSetController(),
    createStatefulSetController(),
    createFailoverController(),
    createReplicationControllerController(),
    createNamespaceController(),
    createServiceAccountController(),
    createServiceAccountTokenController(options),
    createTokenCleaner(),
    createBootstrapSigner(),
    createBootstrapTokenCleaner(),
    createRootCaController(options),
    createClusterRoleAggregationController(),
    createEndpointsController(),
    createEndpointSliceController(),
    createEndpointSliceMirroringController(),
    createServiceCidrController(),
    createCertificateCleaner(),
    createPodCertificateCleaner(),
    createServingTrustBundleController(options),
    createStorageVersionMigrator(),
    createGarbageCollector(),
    createResourceQuotaController(),
    createNodeLifecycleController(),
    createNodeTtlController(),
    createTaintEvictionController(),
    createJobController(),
    createJobOrphanController(),
    createTtlAfterFinishedController(),
    createCronJobController(),
    createHorizontalPodAutoscalerController(),
    createDisruptionController(),
    createDisruptionConditionController(),
    createPodGarbageCollector(),
    ...createStorageProtectionControllers(),
    createUnusedClaimController(),
    createPersistentVolumeController(),
    createEphemeralVolumeController(),
    createAttachDetachController(),
    createVolumeExpandController(),
    createPodClaimsController(),
    createResourceClaimController(),
    createDeviceTaintEvictionController(),
    createDeviceTaintRuleController(),
    ...(options.nodeIpam ? [createNodeIpamController(options.nodeIpam)] : []),
    ...createOwnControllers(options),
  ];
}

/** The controllers that a kube-controller-manager does not have. They run beside it. */
export function createOwnControllers({
  acme,
  cloud,
  podCidr,
  loadBalancerAddresses,
  ingress,
  gatewayApi = 'off',
}: OwnControllersOptions = {}): readonly Controller[] {
  const isBalancedByCloud = cloud?.ensureLoadBalancer && !loadBalancerAddresses;
  const hasNodeAddresses = !isBalancedByCloud && (loadBalancerAddresses ?? 'nodes') === 'nodes';
  return [
    createFlowSchemaController(),
    createLocalPathProvisioner(),
    createReplicatedVolumeController(),
    createConfigRolloutController(),
    createRollbackController(),
    createClusterDnsController(),
    createRemoteDnsController(),
    createIngressController(ingress),
    ...(ingress === 'on' ? [createDefinitionsController('traefik-definitions', traefikDefinitions)] : []),
    isBalancedByCloud ? createCloudServiceController() : createServiceLoadBalancerController(loadBalancerAddresses),
    ...(acme ? [createAcmeController(acme)] : []),
    ...(cloud?.describeMachine ? [createCloudNodeController()] : []),
    ...(cloud?.listRoutes && podCidr ? [createCloudRouteController(splitRanges(podCidr))] : []),
    ...(gatewayApi === 'on' ? createGatewayControllers(hasNodeAddresses ? 'NodePort' : 'LoadBalancer') : []),
  ];
}

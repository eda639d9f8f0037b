import { gateways } from '@trireme/gateway-api';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { isKind } from '@trireme/schema';
import {
  clusterroles,
  cronjobs,
  daemonsets,
  deployments,
  horizontalpodautoscalers,
  ingresses,
  jobs,
  mutatingwebhookconfigurations,
  networkpolicies,
  nodes,
  persistentvolumeclaims,
  persistentvolumes,
  poddisruptionbudgets,
  pods,
  replicasets,
  resourceclaims,
  resourcequotas,
  roles,
  services,
  statefulsets,
  storageclasses,
  validatingwebhookconfigurations,
} from '@trireme/schema/resources';
import type { Finding } from './finding.ts';
import { explainAnyKind } from './general/any-kind.ts';
import { withCommonChecks } from './general/common-checks.ts';
import type { Inquiry } from './inquiry.ts';
import { withAcmeCertificates } from './kinds/acme-certificates.ts';
import { explainAutoscaler } from './kinds/autoscaler.ts';
import { explainBudget } from './kinds/budget.ts';
import { explainClaim } from './kinds/claim.ts';
import { explainDeviceClaim } from './kinds/device-claim.ts';
import { explainIngress } from './kinds/ingress.ts';
import { explainNetworkPolicy } from './kinds/network-policy.ts';
import { explainNode } from './kinds/node.ts';
import { explainQuota } from './kinds/quota.ts';
import { explainRole } from './kinds/role.ts';
import { explainGatewayApi } from './kinds/route.ts';
import { explainService } from './kinds/service.ts';
import { explainStorageClass } from './kinds/storage-class.ts';
import { explainVolume } from './kinds/volume.ts';
import { explainWebhooks } from './kinds/webhooks.ts';
import { explainPod } from './pod/pod.ts';
import type { Reading } from './reads.ts';
import { explainCronJob } from './workloads/cron-job.ts';
import { explainDaemonSet } from './workloads/daemon-set.ts';
import { explainDeployment } from './workloads/deployment.ts';
import { explainJob } from './workloads/job.ts';
import { explainReplicaSet, explainStatefulSet } from './workloads/replicas.ts';

/** Explains an object that is not being deleted. */
type Explainer<T = ApiObject> = (object: T, inquiry: Inquiry) => Reading<Finding>;

function entry<T extends ApiObject>(ref: ResourceRef<T>, explainer: Explainer<T>) {
  return { ref: ref as ResourceRef<ApiObject>, explainer: explainer as Explainer };
}

const explainers = [
  entry(pods, explainPod),
  entry(deployments, explainDeployment),
  entry(replicasets, explainReplicaSet),
  entry(statefulsets, explainStatefulSet),
  entry(daemonsets, explainDaemonSet),
  entry(jobs, explainJob),
  entry(cronjobs, explainCronJob),
  entry(persistentvolumeclaims, explainClaim),
  entry(resourceclaims, explainDeviceClaim),
  entry(services, explainService),
  entry(ingresses, explainIngress),
  entry(horizontalpodautoscalers, explainAutoscaler),
  entry(nodes, explainNode),
  entry(persistentvolumes, explainVolume),
  entry(poddisruptionbudgets, explainBudget),
  entry(networkpolicies, explainNetworkPolicy),
  entry(resourcequotas, explainQuota),
  entry(storageclasses, explainStorageClass),
  entry(roles, explainRole),
  entry(clusterroles, explainRole),
  entry(mutatingwebhookconfigurations, explainWebhooks),
  entry(validatingwebhookconfigurations, explainWebhooks),
];

export function explainerOf(object: ApiObject): Explainer {
  const own = explainers.find(({ ref }) => isKind(object, ref))?.explainer;
  if (!own && !object.apiVersion.startsWith(`${gateways.group}/`)) return explainAnyKind;
  return function* (each, inquiry) {
    const finding = yield* withAcmeCertificates(each, yield* (own ?? (explainGatewayApi as Explainer))(each, inquiry));
    return own ? yield* withCommonChecks(each, finding, inquiry) : finding;
  };
}

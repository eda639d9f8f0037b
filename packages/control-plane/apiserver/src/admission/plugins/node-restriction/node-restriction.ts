import { semanticEqual, statusErrors } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import { forbiddenLabelChanges, nodeLeaseNamespace } from '@trireme/rules/nodes';
import type { ApiObject } from '@trireme/schema';
import { nodes, pods } from '@trireme/schema/resources';
import type { Node, PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';
import type { ResourceSlice } from '@trireme/schema/types/resource/v1';
import { nodeNameOf } from '../../../authz/node-authorizer.ts';
import type { ObjectStore } from '../../../store/object-store.ts';
import type { AdmissionPlugin, AdmissionRequest } from '../../admission.ts';
import { mirrorPodProblem } from './mirror-pod.ts';
import { podCertificateProblem } from './pod-certificate.ts';

/** Restricts kubelets to their own Node, the pods and devices on it, and their own Lease and CSINode. */
export function nodeRestriction(store: ObjectStore): AdmissionPlugin {
  const check = async (request: AdmissionRequest): Promise<void> => {
    const node = nodeNameOf(request.user) ?? '';
    const why = await getOwn(rules, keyOf(request))?.(request, node, store);
    if (why !== undefined) throw statusErrors.forbidden(request.kind.ref, request.name, why);
  };
  return {
    name: 'NodeRestriction',
    handles: (request) => nodeNameOf(request.user) !== undefined && Object.hasOwn(rules, keyOf(request)),
    // Checks the object as the client sent it. Later steps silently drop some forbidden changes, such as taints in a
    // status update.
    async mutate(request) {
      const { object, old } = request;
      // An update of an older version fails with a conflict, which tells the kubelet to read the object again.
      if (!old || object.metadata.resourceVersion === old.metadata.resourceVersion) await check(request);
      return object;
    },
    async validate(request) {
      if (request.operation === 'DELETE') await check(request);
    },
  };
}

type Rule = (request: AdmissionRequest, node: string, store: ObjectStore) => Promise<string | undefined>;

function keyOf({ kind: { ref } }: AdmissionRequest): string {
  return `${ref.group}/${ref.resource}`;
}

const rules: Readonly<Record<string, Rule>> = {
  '/nodes': async ({ name, object, old }, node) => {
    if (name !== node) return `node ${JSON.stringify(node)} is not allowed to modify node ${JSON.stringify(name)}`;
    return object && ownNodeProblem(object as Node, old as Node | undefined, node);
  },
  '/pods': podProblem,
  'certificates.k8s.io/podcertificaterequests': podCertificateProblem,
  'coordination.k8s.io/leases': async ({ namespace, name }, node) => {
    if (namespace !== nodeLeaseNamespace)
      return `can only access leases in the "${nodeLeaseNamespace}" system namespace`;
    return name === node ? undefined : 'can only access node lease with the same name as the requesting node';
  },
  '/persistentvolumeclaims': async ({ subresource, object, old }, node) => {
    if (subresource !== 'status') return 'may only update PVC status';
    if (semanticEqual(withoutExpansion(object), withoutExpansion(old))) return undefined;
    return `node ${JSON.stringify(node)} is not allowed to update fields other than status.quantity and status.conditions`;
  },
  'resource.k8s.io/resourceslices': sliceProblem,
  'storage.k8s.io/csinodes': async ({ name }, node) =>
    name === node ? undefined : 'can only access CSINode with the same name as the requesting node',
};

/** The claim without the fields in which its node reports that the volume has grown. */
function withoutExpansion(object: ApiObject | undefined): unknown {
  const { metadata, spec, status = {} } = object as PersistentVolumeClaim;
  const { capacity, conditions, allocatedResources, allocatedResourceStatuses, ...others } = status;
  const { resourceVersion, managedFields, ...own } = metadata;
  return { metadata: own, spec, status: others };
}

async function sliceProblem({ operation, object, old }: AdmissionRequest, node: string): Promise<string | undefined> {
  const slice = (operation === 'CREATE' ? object : old) as ResourceSlice | undefined;
  if (operation === 'UPDATE' || slice?.spec.nodeName === node) return undefined;
  return `can only ${operation.toLowerCase()} ResourceSlice with the same NodeName as the requesting node`;
}

async function podProblem(request: AdmissionRequest, node: string, store: ObjectStore): Promise<string | undefined> {
  const { operation, subresource } = request;
  const [object, old] = [request.object as Pod | undefined, request.old as Pod | undefined];
  if (subresource === 'eviction') return await evictionProblem(request, node, store);
  if (subresource !== '' && subresource !== 'status')
    return `unexpected pod subresource "${subresource}", only 'status' and 'eviction' are allowed`;
  if (operation === 'CREATE' && object) {
    const own = store.cached(nodes, undefined, node) ?? (await store.read(nodes, undefined, node));
    return mirrorPodProblem(object, node, own?.object.metadata.uid);
  }
  const isOwn = old?.spec.nodeName === node;
  const self = `node ${JSON.stringify(node)}`;
  if (operation === 'DELETE')
    return isOwn ? undefined : `${self} can only delete pods with spec.nodeName set to itself`;
  if (subresource !== 'status') {
    return `unexpected operation "${operation}", ${self} can only create and delete mirror pods`;
  }
  if (!isOwn) return `${self} can only update pod status for pods with spec.nodeName set to itself`;
  if (!semanticEqual(object?.metadata.labels ?? {}, old.metadata.labels ?? {})) {
    return `${self} cannot update labels through pod status`;
  }
  if (!semanticEqual(object?.status?.extendedResourceClaimStatus, old.status?.extendedResourceClaimStatus)) {
    return `${self} cannot update extended resource claim status`;
  }
  const claims = (pod: Pod | undefined): unknown => pod?.status?.resourceClaimStatuses ?? [];
  return semanticEqual(claims(object), claims(old)) ? undefined : `${self} cannot update resource claim statues`;
}

async function evictionProblem(
  { namespace, name }: AdmissionRequest,
  node: string,
  store: ObjectStore,
): Promise<string | undefined> {
  const stored = await store.read(pods, namespace, name);
  if (!stored) throw statusErrors.notFound(pods, name);
  if ((stored.object as Pod).spec.nodeName === node) return undefined;
  return `node ${node} can only evict pods with spec.nodeName set to itself`;
}

/** Why a node may not write its Node like this, or undefined if it may. `old` is absent for a creation. */
function ownNodeProblem(object: Node, old: Node | undefined, node: string): string | undefined {
  const self = `node ${JSON.stringify(node)}`;
  const labels = forbiddenLabelChanges(object.metadata.labels, old?.metadata.labels);
  if (!old) {
    // The node could read the object that a configuration source refers to.
    if (object.spec?.configSource) return `${self} is not allowed to create pods with a non-nil configSource`;
    return labels.length > 0 ? `${self} is not allowed to set the following labels: ${labels.join(', ')}` : undefined;
  }
  const source = object.spec?.configSource;
  if (source && !semanticEqual(source, old.spec?.configSource)) {
    return `${self} is not allowed to update configSource to a new non-nil configSource`;
  }
  // Taints and labels determine which workloads run on a node, so the node must not choose them.
  if (!semanticEqual(object.spec?.taints ?? [], old.spec?.taints ?? []))
    return `${self} is not allowed to modify taints`;
  if (!semanticEqual(object.metadata.ownerReferences ?? [], old.metadata.ownerReferences ?? [])) {
    return `${self} is not allowed to modify ownerReferences`;
  }
  return labels.length > 0 ? `is not allowed to modify labels: ${labels.join(', ')}` : undefined;
}

import { semanticEqual, statusErrors } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import { forbiddenLabelChanges, nodeLeaseNamespace } from '@trireme/rules/nodes';
import { apiObjectReference, isMirrorPod, mirrorPodAnnotation } from '@trireme/rules/pods';
import { nodeOfVolume, unusedVolumeId, volumeIdAnnotation, volumeReportAnnotation } from '@trireme/rules/volumes';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { nodes, pods, serviceaccounts } from '@trireme/schema/resources';
import type { PodCertificateRequest } from '@trireme/schema/types/certificates/v1';
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';
import type { OwnerReference } from '@trireme/schema/types/meta/v1';
import type { ResourceSlice } from '@trireme/schema/types/resource/v1';
import { nodeNameOf } from '../../../authz/node-authorizer.ts';
import type { ObjectStore } from '../../../store/object-store.ts';
import type { AdmissionPlugin, AdmissionRequest } from '../../admission.ts';

/** Restricts kubelets to their own Node, the pods, volumes and devices on it, and their own Lease and CSINode. */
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
  '/nodes': async ({ name, object, old }, node, store) => {
    if (name !== node) return `node ${JSON.stringify(node)} is not allowed to modify node ${JSON.stringify(name)}`;
    // With the host name of another node, it would get the pods of that node's volumes, and so their Secrets.
    const [host, oldHost] = [object, old].map((each) => each?.metadata.labels?.['kubernetes.io/hostname']);
    if (host && host !== oldHost && host !== node && (await store.read(nodes, undefined, host)))
      return `node ${JSON.stringify(node)} is not allowed to set kubernetes.io/hostname to the name of another node`;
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
  '/persistentvolumes': volumeProblem,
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

async function volumeProblem(request: AdmissionRequest, node: string): Promise<string | undefined> {
  const [object, old] = [request.object as PersistentVolume | undefined, request.old as PersistentVolume | undefined];
  const self = `node ${JSON.stringify(node)}`;
  if (!object || !old || nodeOfVolume(old) !== node) return `${self} can only update the volumes on its own disk`;
  if (!semanticEqual(withoutIdentity(object), withoutIdentity(old)))
    return `${self} can only update the annotations ${volumeIdAnnotation} and ${volumeReportAnnotation}`;
  const [id, oldId] = [object, old].map(({ metadata }) => metadata.annotations?.[volumeIdAnnotation]);
  return id === oldId || (id && id !== unusedVolumeId) ? undefined : `${self} cannot mark a volume as unused`;
}

function withoutIdentity({ metadata, spec, status }: PersistentVolume): unknown {
  const { resourceVersion, managedFields, annotations = {}, ...own } = metadata;
  const { [volumeIdAnnotation]: _id, [volumeReportAnnotation]: _report, ...others } = annotations;
  return { metadata: own, annotations: others, spec, status };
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

/**
 * Why a node may not create this pod, or undefined if it may. A node may create only its own mirror pods. They must not
 * refer to other objects, since a node may read the objects that its pods refer to.
 */
function mirrorPodProblem(pod: Pod, node: string, nodeUid: string | undefined): string | undefined {
  const self = `node ${JSON.stringify(node)}`;
  if (!isMirrorPod(pod)) {
    return `pod does not have "${mirrorPodAnnotation}" annotation, ${self} can only create mirror pods`;
  }
  if (pod.spec.nodeName !== node) return `${self} can only create pods with spec.nodeName set to itself`;
  const owners = pod.metadata.ownerReferences ?? [];
  if (owners.length > 1) return `${self} can only create pods with a single owner reference set to itself`;
  const [owner] = owners;
  if (!owner) return `${self} can only create pods with an owner reference set to itself`;
  const reference = apiObjectReference(pod);
  return (
    ownerProblem(owner, node, nodeUid) ??
    (reference === undefined ? undefined : `${self} can not create pods that reference ${reference}`)
  );
}

function ownerProblem(owner: OwnerReference, node: string, nodeUid: string | undefined): string | undefined {
  const self = `node ${JSON.stringify(node)}`;
  if (owner.apiVersion !== 'v1' || owner.kind !== 'Node' || owner.name !== node) {
    return `${self} can only create pods with an owner reference set to itself`;
  }
  if (!owner.controller) return `${self} can only create pods with a controller owner reference set to itself`;
  if (owner.blockOwnerDeletion) return `${self} must not set blockOwnerDeletion on an owner reference`;
  if (owner.uid !== nodeUid) return `node ${node} UID mismatch: expected ${owner.uid} got ${nodeUid ?? ''}`;
  return undefined;
}

/** Signers trust the names in a request, so a node may ask only for its own pods, and only from signers that these name. */
async function podCertificateProblem(
  { operation, namespace, object }: AdmissionRequest,
  node: string,
  store: ObjectStore,
): Promise<string | undefined> {
  if (operation !== 'CREATE') return `unexpected operation ${operation}`;
  const { spec } = object as PodCertificateRequest;
  if (spec.nodeName !== node) {
    return `PodCertificateRequest.Spec.NodeName="${spec.nodeName}", which is not the requesting node "${node}"`;
  }
  const find = async <T extends ApiObject>(ref: ResourceRef<T>, name: string, uid: string): Promise<T | undefined> => {
    const found = name ? await store.read(ref, ref.namespaced ? namespace : undefined, name) : undefined;
    return found?.object.metadata.uid === uid ? (found.object as T) : undefined;
  };
  const missing = (what: string, name: string, uid: string): string =>
    `there is no ${what} "${name}" with the UID "${uid}"`;
  if (!(await find(nodes, node, spec.nodeUID))) return missing('node', node, spec.nodeUID);
  const key = `${namespace}/${spec.podName}`;
  const pod = await find(pods, spec.podName, spec.podUID);
  if (!pod) return missing('pod', key, spec.podUID);
  if (pod.spec.nodeName !== node)
    return `pod "${key}" is not running on node "${node}" named in the PodCertificateRequest`;
  if (isMirrorPod(pod)) return `pod "${key}" is a mirror pod`;
  const { serviceAccountName: account, serviceAccountUID: accountUid } = spec;
  if (account !== pod.spec.serviceAccountName) {
    return `PodCertificateRequest for pod "${key}" contains serviceAccountName ("${account}") that differs from running pod ("${pod.spec.serviceAccountName}")`;
  }
  if (!(await find(serviceaccounts, account, accountUid))) return missing('service account', account, accountUid);
  const sources = (pod.spec.volumes ?? []).flatMap(({ projected }) => projected?.sources ?? []);
  if (sources.some(({ podCertificate }) => podCertificate?.signerName === spec.signerName)) return undefined;
  return `pod "${key}" does not mount a podCertificate projected volume for signer "${spec.signerName}"`;
}

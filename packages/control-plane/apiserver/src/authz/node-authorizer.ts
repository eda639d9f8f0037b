import { parseFieldSelector } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import { nodeLeaseNamespace, registriesSecret } from '@trireme/rules/nodes';
import { claimNamesOf, isMirrorPod, podReferences } from '@trireme/rules/pods';
import { nodeOfVolume } from '@trireme/rules/volumes';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { persistentvolumeclaims, persistentvolumes } from '@trireme/schema/resources';
import type { PersistentVolume, Pod } from '@trireme/schema/types/core/v1';
import type { UserInfo } from '../auth/user-info.ts';
import { objectKey } from '../store/keys.ts';
import type { ObjectFeed } from '../store/object-feed.ts';
import {
  type Attributes,
  type LocalAuthorizer,
  noOpinion,
  type ResourceAttributes,
  type Verdict,
} from './authorizer.ts';
import { nodeRules } from './bootstrap-policy/node-rules.ts';
import { isListenerSecret } from './listener-secrets.ts';
import { createNodePods, type NodePods } from './node-pods.ts';
import { ruleAllows } from './policy-rules.ts';

const nodePrefix = 'system:node:';

/** The node name in the credentials of a kubelet. Undefined for all other users. */
export function nodeNameOf(user: UserInfo): string | undefined {
  if (!user.groups.includes('system:nodes') || !user.name.startsWith(nodePrefix)) return undefined;
  return user.name.slice(nodePrefix.length);
}

/**
 * Allows a kubelet to use its own Node, the pods on the node, the objects that these pods refer to, and the
 * settings for registries. The admission plugin NodeRestriction checks the content of its writes.
 * Allows the proxy of a node to read the certificates of Ingresses and Gateways.
 */
export function createNodeAuthorizer(feed: ObjectFeed): LocalAuthorizer {
  const nodePods = createNodePods(feed);
  return {
    name: 'node',
    authorize(attributes) {
      const node = nodeNameOf(attributes.user);
      if (node === undefined) return isListenerSecret(feed, attributes) ? allow : noOpinion;
      if (node === '') return refuse(`unknown node for user ${JSON.stringify(attributes.user.name)}`);
      const { resource, verb } = attributes;
      const rule = resource && narrowed[`${resource.group}/${resource.resource}`];
      if (rule) return rule({ node, verb, resource, nodePods, feed });
      return nodeRules.some((each) => ruleAllows(each, attributes)) ? allow : noOpinion;
    },
  };
}

interface Question {
  readonly node: string;
  readonly verb: Attributes['verb'];
  readonly resource: ResourceAttributes;
  readonly nodePods: NodePods;
  readonly feed: ObjectFeed;
}

const allow: Verdict = { allowed: true, reason: '' };
const refuse = (reason: string): Verdict => ({ allowed: false, reason });

/** Rules for resources where the answer depends on the object. The rules of system:node decide about all others. */
const narrowed: Readonly<Record<string, (question: Question) => Verdict>> = {
  '/secrets': (question) => (readsRegistries(question) ? allow : readReferenced(question)),
  '/configmaps': (question) => readReferenced(question),
  '/persistentvolumeclaims': (question) =>
    question.resource.subresource === 'status' ? updateStatus(question) : getReferenced(question),
  '/persistentvolumes': (question) => (usesOwnVolume(question) ? allow : getReferenced(question)),
  'resource.k8s.io/resourceclaims': (question) => getReferenced(question),
  '/serviceaccounts': serviceAccount,
  '/nodes': ownNode,
  '/pods': ownPods,
  'certificates.k8s.io/podcertificaterequests': ownCertificateRequests,
  'coordination.k8s.io/leases': ownLease,
  'storage.k8s.io/csinodes': (question) => {
    if (question.resource.subresource !== '') return refuse('cannot authorize CSINode subresources');
    return ownByName(question, 'a CSINode', 'CSINode');
  },
  'storage.k8s.io/volumeattachments': (question) => {
    const { verb, resource } = question;
    if (verb !== 'get') return refuse('can only get individual resources of this type');
    return resource.subresource === '' ? namesNode(question) : refuse('cannot get subresource');
  },
  'resource.k8s.io/resourceslices': ownSlices,
};

function readsRegistries({ verb, resource: { namespace, name, subresource } }: Question): boolean {
  const isRegistries = namespace === registriesSecret.namespace && name === registriesSecret.name;
  return isRegistries && subresource === '' && ['get', 'list', 'watch'].includes(verb);
}

/** A node records the identity of its volumes of the built-in provisioner, also of those without a pod. Admission checks the change. */
function usesOwnVolume({ node, verb, resource, feed }: Question): boolean {
  if (!['get', 'patch'].includes(verb) || resource.subresource !== '' || resource.name === '') return false;
  const volume = cachedVolume(feed, resource.name);
  return volume !== undefined && nodeOfVolume(volume) === node;
}

function cachedVolume(feed: ObjectFeed, name: string): PersistentVolume | undefined {
  const found = feed.cache(persistentvolumes).get(objectKey(persistentvolumes, undefined, name));
  return found?.object as PersistentVolume | undefined;
}

function readReferenced(question: Question): Verdict {
  const { verb, resource } = question;
  if (!['get', 'list', 'watch'].includes(verb)) return refuse('can only read resources of this type');
  if (resource.subresource !== '') return refuse('cannot read subresource');
  if (resource.namespace === '') return refuse('can only read namespaced object of this type');
  return referenced(question);
}

function getReferenced(question: Question): Verdict {
  if (question.verb !== 'get') return refuse('can only get individual resources of this type');
  if (question.resource.subresource !== '') return refuse('cannot get subresource');
  return referenced(question);
}

function updateStatus(question: Question): Verdict {
  if (!['update', 'patch'].includes(question.verb)) return refuse('can only get/update/patch this type');
  return referenced(question);
}

function serviceAccount(question: Question): Verdict {
  const { verb, resource } = question;
  // The kubelet reads the account to ask a credential provider on its behalf.
  if (verb === 'get' && resource.subresource === '') return referenced(question);
  if (verb !== 'create' || resource.name === '') {
    return refuse('can only create tokens for individual service accounts');
  }
  if (resource.subresource !== 'token') return refuse('can only create token subresource of serviceaccount');
  return referenced(question);
}

/** Allows an object if a pod on the node refers to it. */
function referenced({ node, resource, nodePods, feed }: Question): Verdict {
  if (resource.name === '') return refuse('No Object name found');
  const target = resource.resource === 'persistentvolumes' ? claimOf(feed, resource.name) : resource;
  for (const pod of target ? nodePods.of(node) : []) {
    if (target && pod.metadata.namespace === target.namespace && references(pod, target)) return allow;
    if (resource.resource === 'secrets' && !isMirrorPod(pod) && isVolumeSecret(feed, pod, resource)) return allow;
  }
  return refuse(`no relationship found between node '${node}' and this object`);
}

/** Allows an object whose specification names the node. */
function namesNode({ node, resource, feed }: Question): Verdict {
  if (resource.name === '') return refuse('No Object name found');
  const found = feed.cache(resource).get(objectKey(resource, resource.namespace || undefined, resource.name))?.object;
  const { spec } = (found ?? {}) as { readonly spec?: { readonly nodeName?: string } };
  return spec?.nodeName === node ? allow : refuse(`no relationship found between node '${node}' and this object`);
}

/** Admission checks the node of a new slice, and of each slice that is deleted. */
function ownSlices(question: Question): Verdict {
  const { verb, resource, node } = question;
  if (resource.subresource !== '') return refuse('cannot authorize ResourceSlice subresources');
  if (verb === 'create') return allow;
  if (!['watch', 'list', 'deletecollection'].includes(verb)) return namesNode(question);
  if (selectsNode(resource.fieldSelector ?? '', node)) return allow;
  return refuse('can only list/watch/deletecollection resourceslices with nodeName field selector');
}

/** Admission checks the content of a new request. */
function ownCertificateRequests(question: Question): Verdict {
  const { verb, resource, node } = question;
  if (resource.subresource !== '')
    return refuse('nodes may not access the status subresource of PodCertificateRequests');
  if (verb === 'create') return allow;
  if (verb === 'get') return namesNode(question);
  if (verb !== 'list' && verb !== 'watch') return refuse(`nodes may not ${verb} podcertificaterequests`);
  if (selectsNode(resource.fieldSelector ?? '', node)) return allow;
  return refuse('can only list/watch podcertificaterequests with nodeName field selector');
}

/** The claim that a volume is bound to. Pods refer to volumes through claims. */
function claimOf(
  feed: ObjectFeed,
  volume: string,
): Pick<ResourceAttributes, 'resource' | 'namespace' | 'name'> | undefined {
  const claim = cachedVolume(feed, volume)?.spec?.claimRef;
  return claim && { resource: 'persistentvolumeclaims', namespace: claim.namespace ?? '', name: claim.name ?? '' };
}

function references(pod: Pod, { resource, name }: Pick<ResourceAttributes, 'resource' | 'name'>): boolean {
  // A node creates its mirror pods itself, so their references must not extend its permissions.
  if (isMirrorPod(pod)) return false;
  return podReferences(pod).some((reference) => reference.resource === resource && reference.name === name);
}

function ownNode({ node, verb, resource: { subresource, name } }: Question): Verdict {
  if (subresource === 'status') return ['update', 'patch'].includes(verb) ? allow : noOpinion;
  if (subresource !== '') return noOpinion;
  if (['create', 'update', 'patch'].includes(verb)) return allow;
  if (!['get', 'list', 'watch'].includes(verb)) return noOpinion;
  if (name === node) return allow;
  const target = name === '' ? 'all nodes' : `'${name}'`;
  return refuse(`node '${node}' cannot read ${target}, only its own Node object`);
}

const podWrites: Readonly<Record<string, readonly string[]>> = {
  '': ['create', 'delete'],
  status: ['update', 'patch'],
  eviction: ['create'],
};

function ownPods({ node, verb, resource, nodePods }: Question): Verdict {
  const { subresource, namespace, name, fieldSelector = '' } = resource;
  if (getOwn(podWrites, subresource)?.includes(verb)) return allow;
  if (subresource !== '' || !['get', 'list', 'watch'].includes(verb)) return noOpinion;
  if (verb !== 'get' && selectsNode(fieldSelector, node)) return allow;
  if (name === '') return refuse('can only list/watch pods with spec.nodeName field selector');
  for (const { metadata } of nodePods.of(node)) {
    if (metadata.name === name && metadata.namespace === namespace) return allow;
  }
  return refuse(`no relationship found between node '${node}' and this object`);
}

function selectsNode(fieldSelector: string, node: string): boolean {
  try {
    return parseFieldSelector(fieldSelector).requiredValue('spec.nodeName') === node;
  } catch {
    // An invalid selector does not restrict the list to the node's own pods.
    return false;
  }
}

function ownLease(question: Question): Verdict {
  if (question.resource.namespace !== nodeLeaseNamespace) {
    return refuse(`can only access leases in the "${nodeLeaseNamespace}" system namespace`);
  }
  return ownByName(question, 'a node lease', 'node lease');
}

/** For a creation the name is not known yet. Admission checks it. */
function ownByName({ node, verb, resource }: Question, one: string, kind: string): Verdict {
  if (!['get', 'create', 'update', 'patch', 'delete'].includes(verb)) {
    return refuse(`can only get, create, update, patch, or delete ${one}`);
  }
  if (verb === 'create' || resource.name === node) return allow;
  return refuse(`can only access ${kind} with the same name as the requesting node`);
}

/** True if the kubelet needs the secret to mount a volume of the pod. Other secrets of a volume are for its controllers. */
function isVolumeSecret(
  feed: ObjectFeed,
  pod: Pod,
  secret: { readonly namespace: string; readonly name: string },
): boolean {
  const find = <T extends ApiObject>(ref: ResourceRef<T>, name: string, namespace?: string): T | undefined =>
    feed.cache(ref).get(objectKey(ref, namespace, name))?.object as T | undefined;
  return claimNamesOf(pod).some((name) => {
    const claim = find(persistentvolumeclaims, name, pod.metadata.namespace);
    const { csi, iscsi, claimRef } = find(persistentvolumes, claim?.spec.volumeName ?? '')?.spec ?? {};
    if (!claim || claimRef?.uid !== claim.metadata.uid) return false;
    const chap = iscsi?.secretRef && { namespace: pod.metadata.namespace, ...iscsi.secretRef };
    const secrets = [csi?.nodePublishSecretRef, csi?.nodeStageSecretRef, csi?.nodeExpandSecretRef, chap];
    return secrets.some((found) => found?.name === secret.name && found.namespace === secret.namespace);
  });
}

import { isJsonObject } from '@trireme/base';
import { builtinKinds } from '@trireme/kinds';
import { nodeKeyAnnotation, sha256Hex } from '@trireme/membership';
import { adoptionOf } from '@trireme/rules/nodes';
import { type ApiObject, formatJson } from '@trireme/schema';
import type { Node } from '@trireme/schema/types/core/v1';
import { type ClusterSnapshot, labelOf, resourceName } from '@trireme/what-if';
import { findLeftOut } from './left-out.ts';

/** By the label of each object. */
export type Digests = Readonly<Record<string, string>>;

const generatedKinds = /^(Lease|Endpoints|EndpointSlice|CSINode|Node|FlowSchema|PriorityLevelConfiguration)$/;
const builtIn =
  /^(kube-system\/serviceaccount\/|(kube-system\/)?\w+\/(system:|kubernetes\.io:|trireme))|\.(gateway\.networking\.(x-)?k8s|traefik)\.io$/;

/** Of the objects that users and their operators write, without the status. */
export function digestsOf({ resources }: ClusterSnapshot): Digests {
  // A newer API adds defaults, which are no change.
  const all = resources.flatMap(({ ref, objects }) => {
    const kind = builtinKinds.find(
      (each) => resourceName(each.ref) === resourceName(ref) && each.ref.version === ref.version,
    );
    return objects.map((object) => kind?.defaults(object) ?? object);
  });
  const leftOut = findLeftOut(all, { ingress: 'off' });
  const isOfUser = (object: ApiObject): boolean =>
    !leftOut.has(object) &&
    !generatedKinds.test(object.kind) &&
    !builtIn.test(labelOf(object)) &&
    !object.metadata.labels?.['kubernetes.io/bootstrapping'] &&
    !(/^(Pod|ReplicaSet|ControllerRevision)$/.test(object.kind) && object.metadata.ownerReferences?.length);
  const digestOf = ({ metadata: { uid, labels, annotations = {} }, ...rest }: ApiObject): string => {
    const own = Object.entries(annotations).filter(([key]) => !key.startsWith('trireme.dev/'));
    return sha256Hex(formatJson(sorted([uid, labels ?? {}, Object.fromEntries(own), { ...rest, status: null }])));
  };
  return Object.fromEntries(all.filter(isOfUser).map((object) => [labelOf(object), digestOf(object).slice(0, 16)]));
}

/** Servers order the fields of an object differently. */
function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (!isJsonObject(value)) return value;
  const entries = Object.entries(value).filter(([, each]) => each !== undefined && each !== null);
  return entries.sort(([a], [b]) => (a < b ? -1 : 1)).map(sorted);
}

/** Lines like 'changed shop/deployment/web'. */
export function changesBetween(before: Digests, after: Digests): readonly string[] {
  const [old, now] = [new Map(Object.entries(before)), new Map(Object.entries(after))];
  return [...new Set([...old.keys(), ...now.keys()])]
    .filter((label) => old.get(label) !== now.get(label))
    .sort()
    .map((label) => `${old.has(label) ? (now.has(label) ? 'changed' : 'deleted') : 'created'} ${label}`);
}

/** False only if Trireme has never run on the node, or has stopped there for good. */
export function mayRunTrireme(node: Node): boolean {
  const state = adoptionOf(node);
  return state === undefined || (state !== 'returned' && node.metadata.annotations?.[nodeKeyAnnotation] !== undefined);
}

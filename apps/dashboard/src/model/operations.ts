import { resourcePath } from '@trireme/client/paths';
import type { ApiObject } from '@trireme/schema';
import type { ControllerRevision, Deployment, ReplicaSet } from '@trireme/schema/types/apps/v1';
import type { PodSpec } from '@trireme/schema/types/core/v1';
import { formatExact } from './exact-json.ts';
import { quoted } from './format.ts';
import type { Kind } from './kinds.ts';

/** One request that changes the cluster. */
export interface Write {
  readonly method: 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly contentType?: string;
  readonly body?: unknown;
  /** The past version that the write restores. Its managers get the fields back. */
  readonly former?: ApiObject;
}

/** A change of one object, with the kubectl command that does the same. */
export interface Operation {
  readonly write: Write;
  readonly command: string;
  readonly undo?: Write | undefined;
}

/** A command line that a shell reads as these words. */
export const commandLine = (program: string, namespace: string | undefined, ...words: readonly string[]): string =>
  [program, ...words, ...(namespace ? ['-n', namespace] : [])].map(quoted).join(' ');

export const kubectl = (namespace: string | undefined, ...words: readonly string[]): string =>
  commandLine('kubectl', namespace, ...words);

export const nameForKubectl = (kind: Kind, { metadata }: Pick<ApiObject, 'metadata'>): string =>
  `${kind.group.includes('.') ? kind.key : kind.kind.toLowerCase()}/${metadata.name}`;

export const pathOf = (kind: Kind, { metadata }: ApiObject, subresource?: string): string =>
  resourcePath(kind, metadata.namespace, metadata.name, subresource);

export const patch = (type: string, path: string, body: unknown): Write => ({
  method: 'PATCH',
  path,
  contentType: `application/${type}-patch+json`,
  body,
});

export function scale(kind: Kind, object: ApiObject, from: number, to: number): Operation {
  const write = (replicas: number): Write => patch('merge', pathOf(kind, object, 'scale'), { spec: { replicas } });
  const command = kubectl(object.metadata.namespace, 'scale', nameForKubectl(kind, object), `--replicas=${to}`);
  return { write: write(to), undo: write(from), command };
}

export function restart(kind: Kind, object: ApiObject, nowMs: number): Operation {
  const annotations = { 'kubectl.kubernetes.io/restartedAt': `${new Date(nowMs).toISOString().slice(0, 19)}Z` };
  return {
    write: patch('merge', pathOf(kind, object), { spec: { template: { metadata: { annotations } } } }),
    command: kubectl(object.metadata.namespace, 'rollout', 'restart', nameForKubectl(kind, object)),
  };
}

export function cordon(kind: Kind, node: ApiObject, unschedulable: boolean): Operation {
  const write = (value: boolean): Write =>
    patch('merge', pathOf(kind, node), { spec: { unschedulable: value || null } });
  const command = kubectl(undefined, unschedulable ? 'cordon' : 'uncordon', node.metadata.name ?? '');
  return { write: write(unschedulable), undo: write(!unschedulable), command };
}

/** The uid keeps it from deleting a newer object of the same name. */
export function remove(kind: Kind, object: ApiObject): Operation {
  const { uid, namespace } = object.metadata;
  const body = { apiVersion: 'v1', kind: 'DeleteOptions', propagationPolicy: 'Background', preconditions: { uid } };
  return {
    write: { method: 'DELETE', path: pathOf(kind, object), body },
    command: kubectl(namespace, 'delete', nameForKubectl(kind, object)),
  };
}

/** A pod template that a workload has had. */
export interface Revision {
  readonly number: number;
  readonly createdMs: number;
  readonly template: { readonly metadata?: object; readonly spec?: PodSpec | undefined };
}

/** From the workload's ReplicaSets or ControllerRevisions. The newest, which is the present one, comes first. */
export function revisionsOf(workload: ApiObject, owned: readonly ApiObject[]): readonly Revision[] {
  return owned
    .filter(({ metadata }) => metadata.ownerReferences?.some(({ uid }) => uid === workload.metadata.uid))
    .map((object) => {
      const { revision, data } = object as ControllerRevision;
      const { $patch: _, ...template } = ((data ?? object) as ReplicaSet).spec
        .template as Deployment['spec']['template'] & {
        $patch?: string;
      };
      const { 'pod-template-hash': __, ...labels } = template.metadata?.labels ?? {};
      return {
        number: Number(revision ?? object.metadata.annotations?.['deployment.kubernetes.io/revision']),
        createdMs: Date.parse(object.metadata.creationTimestamp ?? ''),
        template: { ...template, metadata: { ...template.metadata, labels } },
      };
    })
    .sort((a, b) => b.number - a.number);
}

export function rollBack(kind: Kind, workload: ApiObject, { number, template }: Revision): Operation {
  const write = (value: unknown): Write =>
    patch('json', pathOf(kind, workload), [{ op: 'replace', path: '/spec/template', value }]);
  const words = ['rollout', 'undo', nameForKubectl(kind, workload), `--to-revision=${number}`];
  return {
    write: write(template),
    undo: write((workload as Deployment).spec.template),
    command: kubectl(workload.metadata.namespace, ...words),
  };
}

const withoutStatus = ({
  metadata: { resourceVersion: _, managedFields: __, ...metadata },
  ...rest
}: ApiObject): string => formatExact({ ...rest, metadata, status: undefined });

/**
 * Replaces `original` by `edited`. The server refuses that if somebody else has changed the object since. A change of the status
 * alone, as `current` shows it, is no conflict.
 */
export function replace(kind: Kind, original: ApiObject, edited: ApiObject, current: ApiObject): Operation {
  const { resourceVersion } = (withoutStatus(original) === withoutStatus(current) ? current : original).metadata;
  const body = { ...edited, metadata: { ...edited.metadata, resourceVersion } };
  return {
    write: { method: 'PUT', path: `${pathOf(kind, original)}?fieldValidation=Strict`, body },
    command: kubectl(original.metadata.namespace, 'edit', nameForKubectl(kind, original)),
  };
}

/** Gives an object the content, labels and annotations that it had. Its identity, owners and status stay. */
export function revert(kind: Kind, current: ApiObject, former: ApiObject, atMs: number): Operation {
  const { labels, annotations } = former.metadata;
  const edited = {
    ...former,
    metadata: { ...current.metadata, labels, annotations },
    status: (current as Deployment).status,
  };
  const get = commandLine(
    'trireme',
    current.metadata.namespace,
    'get',
    nameForKubectl(kind, current),
    '--at',
    new Date(atMs).toISOString(),
    '-o',
    'yaml',
  );
  return {
    write: { ...replace(kind, current, edited as ApiObject, current).write, former },
    command: `${get} > FILE\n# Remove its resourceVersion and uid, then:\nkubectl replace -f FILE`,
  };
}

export const create = (kind: Kind, object: ApiObject): Write => ({
  method: 'POST',
  path: `${resourcePath(kind, object.metadata.namespace)}?fieldValidation=Strict`,
  body: object,
});

export const hasRollouts = ({ key }: Kind): boolean =>
  ['deployments.apps', 'statefulsets.apps', 'daemonsets.apps'].includes(key);

/** The pods that a drain evicts: not those of DaemonSets, which would come back, and not the mirrors of static pods. */
export const evictionsOf = (
  pods: readonly ApiObject[],
): readonly { readonly pod: ApiObject; readonly write: Write }[] =>
  pods
    .filter(
      ({ metadata }) =>
        !metadata.ownerReferences?.some(({ kind }) => kind === 'DaemonSet') &&
        !metadata.annotations?.['kubernetes.io/config.mirror'],
    )
    .map((pod) => {
      const { name, namespace, uid } = pod.metadata;
      const body = {
        apiVersion: 'policy/v1',
        kind: 'Eviction',
        metadata: { name, namespace },
        deleteOptions: { preconditions: { uid } },
      };
      return { pod, write: { method: 'POST', path: `/api/v1/namespaces/${namespace}/pods/${name}/eviction`, body } };
    });

import { resourceCount, StatusError, semanticEqual, statusErrors, validResources } from '@trireme/api-machinery';
import { podRequests } from '@trireme/rules/pods';
import { nodes, pods } from '@trireme/schema/resources';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import type { ObjectStore } from '../../store/object-store.ts';
import type { AdmissionPlugin } from '../admission.ts';

/** Refuses a resize that the pod's node can never grant. */
export function podResizeValidator(store: ObjectStore): AdmissionPlugin {
  return {
    name: 'PodResizeValidator',
    handles: ({ kind, operation, subresource }) =>
      subresource === 'resize' && operation === 'UPDATE' && kind.ref.resource === 'pods' && kind.ref.group === '',
    async validate({ object, old, name }) {
      const pod = object as Pod;
      const { nodeName } = pod.spec;
      if (!nodeName || semanticEqual(pod.spec, (old as Pod).spec)) return;
      const found = store.cached(nodes, undefined, nodeName) ?? (await store.read(nodes, undefined, nodeName));
      if (!found) throw statusErrors.forbidden(pods, name, `node "${nodeName}" not found`);
      const problem = problemOf(pod, found.object as Node);
      if (!problem) return;
      const { status } = statusErrors.forbidden(pods, name, problem.why);
      throw new StatusError({ ...status, details: { ...status.details, causes: [{ reason: problem.reason }] } });
    },
  };
}

function problemOf(pod: Pod, { metadata, status }: Node): { reason: string; why: string } | undefined {
  const os = metadata.labels?.['kubernetes.io/os'] ?? 'linux';
  if (os !== 'linux') {
    const why = `pod resize is only supported on linux nodes, node "${metadata.name}" is "${os}"`;
    return { reason: 'UnsupportedPlatform', why };
  }
  const shortages = ['cpu', 'memory'].flatMap((resource) => {
    const requested = resourceCount(podRequests(pod), resource);
    const allocatable = resourceCount(validResources(status?.allocatable), resource);
    return requested > allocatable ? [`${resource}, requested: ${requested}, allocatable: ${allocatable}`] : [];
  });
  const why = `node didn't have enough allocatable resources: ${shortages.join('; ')}`;
  return shortages.length > 0 ? { reason: 'NodeCapacity', why } : undefined;
}

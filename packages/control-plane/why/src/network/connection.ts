import { isPodReady, isPodTerminal } from '@trireme/rules/pods';
import { type ApiObject, isKind, type ResourceRef } from '@trireme/schema';
import { pods, services } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { type Finding, failing, ok, waiting } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { missingObject } from '../missing.ts';
import { get, type Reading } from '../reads.ts';
import { present, titleOf } from '../wording.ts';
import { selectedPods } from '../workloads/owned.ts';
import type { Address } from './addresses-in.ts';
import { type Reach, reach, reachPod } from './reach.ts';

/** Where a connection goes: to an address as a program would write it, or to a Service, a pod or the pods of a workload. */
export type Destination =
  | Address
  | {
      readonly ref: ResourceRef<ApiObject>;
      readonly name: string;
      readonly namespace: string;
      readonly port?: number | undefined;
    };

/** Explains whether a pod can reach the destination. For a workload, one of its pods stands for all. */
export function* explainConnection(subject: ApiObject, to: Destination, inquiry: Inquiry): Reading<Finding> {
  const target = `${'host' in to ? to.host : titleOf({ kind: to.ref.kind, name: to.name })}${to.port ? `:${to.port}` : ''}`;
  const from = yield* podOf(subject);
  if (!from) return yield* withoutPod(subject, inquiry);
  const { causes, steps } = yield* reachDestination(from, to, inquiry);
  const isElsewhere = 'ref' in to && to.ref.kind === services.kind && to.namespace !== from.metadata.namespace;
  const details = present(
    ...steps,
    isElsewhere && `the short name ${to.name} works only in the namespace ${to.namespace}`,
  );
  if (causes.length === 0)
    return ok(subject, 'NoObstacle', `has no known obstacle on its way to ${target}`, { details });
  const isPartial = causes.every(({ state, reason }) => state !== 'failing' || reason === 'PodsUnsettled');
  return waiting(subject, 'Unreachable', `${isPartial ? 'may fail to' : 'cannot'} reach ${target}`, {
    details,
    causes,
  });
}

function* reachDestination(from: Pod, to: Destination, inquiry: Inquiry): Reading<Reach> {
  if ('host' in to) return yield* reach(from, to, inquiry);
  const { ref, name, namespace, port } = to;
  if (ref.kind === services.kind) return yield* reach(from, { host: `${name}.${namespace}.svc`, port }, inquiry);
  const object = yield* get(ref, name, namespace);
  if (object === 'absent') return { causes: [yield* missingObject(ref, name, namespace)], steps: [] };
  if (!object) return { causes: [], steps: ['not checked: the destination cannot be read'] };
  const pod = yield* podOf(object);
  return pod ? yield* reachPod(from, pod, port, inquiry) : { causes: [yield* withoutPod(object, inquiry)], steps: [] };
}

function* podOf(object: ApiObject): Reading<Pod | undefined> {
  if (isKind(object, pods)) return object;
  const all = yield* selectedPods(object);
  return all.find(isPodReady) ?? all.find((pod) => !isPodTerminal(pod)) ?? all[0];
}

function* withoutPod(object: ApiObject, inquiry: Inquiry): Reading<Finding> {
  return failing(object, 'NoPods', 'has no pod, so it cannot be an end of a connection', {
    causes: yield* inquiry.follow(object),
    next: 'Name a pod, or a workload that has pods.',
  });
}

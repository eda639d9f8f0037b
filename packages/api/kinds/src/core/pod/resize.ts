import { equalAsType, type FieldPath, fieldErrors, fieldPath } from '@trireme/api-machinery';
import { isMirrorPod, isSidecar, qosClassOf, storedQosClass } from '@trireme/rules/pods';
import { builtinTypes } from '@trireme/schema';
import type { Container, Pod, ResourceRequirements } from '@trireme/schema/types/core/v1';
import type { Findings } from '../../field-rules.ts';
import { defaultPodLevelResources } from './pod-level-resources.ts';
import { notForStaticPods } from './validate-update.ts';

type Amounts = Readonly<Record<string, string>>;

const lists = ['containers', 'initContainers'] as const;

const onlyCpuAndMemory = 'only cpu and memory resources are mutable';

/** The old containers with the new resources. Returns the new ones if their names differ, so that validation reports it. */
function resized(now: readonly Container[] = [], old: readonly Container[] = []): readonly Container[] {
  if (now.some(({ name }, i) => name !== old[i]?.name)) return now;
  return now.map(({ resources, resizePolicy }, i) => ({ ...(old[i] as Container), resources, resizePolicy }));
}

/** Takes only the resources from the new pod. A pod with other containers stays as it is, for validation. */
export function prepareResize(pod: Pod, old: Pod): Pod {
  if (lists.some((list) => pod.spec[list]?.length !== old.spec[list]?.length)) return pod;
  const { managedFields } = pod.metadata;
  const spec = {
    ...old.spec,
    resources: pod.spec.resources ?? old.spec.resources,
    containers: resized(pod.spec.containers, old.spec.containers),
    ...(old.spec.initContainers && { initContainers: resized(pod.spec.initContainers, old.spec.initContainers) }),
  };
  return { ...old, metadata: { ...old.metadata, managedFields }, spec: defaultPodLevelResources(spec) };
}

function* validateSameContainers(pod: Pod, old: Pod): Findings {
  for (const list of lists) {
    const path = fieldPath('spec', list);
    const [now, before] = [pod.spec[list] ?? [], old.spec[list] ?? []];
    if (now.length !== before.length) {
      yield fieldErrors.forbidden(path, `${list} may not be added or removed on resize`);
      continue;
    }
    for (const [i, { name }] of now.entries()) {
      if (name === before[i]?.name) continue;
      yield fieldErrors.forbidden(path.index(i).child('name'), `${list} may not be renamed or reordered on resize`);
    }
  }
}

function* mustKeepResources(
  now: ResourceRequirements | undefined,
  old: ResourceRequirements | undefined,
  owner: string,
  path: FieldPath,
): Findings {
  for (const list of ['requests', 'limits'] as const) {
    const isRemoved = Object.keys(old?.[list] ?? {}).some((resource) => now?.[list]?.[resource] === undefined);
    if (isRemoved) yield fieldErrors.forbidden(path.child(list), `${owner} ${list} cannot be removed`);
  }
}

/** The new resources with the old amounts of CPU and memory. Remaining differences are errors. */
function withOldCpuAndMemory(
  now: ResourceRequirements | undefined,
  old: ResourceRequirements | undefined,
): ResourceRequirements {
  const merged = (amounts: Amounts = {}, before: Amounts = {}): Amounts => {
    const { cpu: _cpu, memory: _memory, ...others } = amounts;
    const { cpu, memory } = before;
    return { ...others, ...(cpu !== undefined && { cpu }), ...(memory !== undefined && { memory }) };
  };
  return { ...now, limits: merged(now?.limits, old?.limits), requests: merged(now?.requests, old?.requests) };
}

const sameContainer = (a: Container, b: Container): boolean => equalAsType(builtinTypes, 'api.core.v1.Container', a, b);

function changesOthers(container: Container, old: Container): boolean {
  return !sameContainer({ ...container, resources: withOldCpuAndMemory(container.resources, old.resources) }, old);
}

function* validatePodLevel(pod: Pod, old: Pod): Findings {
  const path = fieldPath('spec');
  const [now, before] = [pod.spec.resources, old.spec.resources];
  if (before && !now) {
    yield fieldErrors.forbidden(path.child('resources'), 'pod-level resources cannot be removed');
    return;
  }
  yield* mustKeepResources(now, before, 'pod-level resource', path.child('resources'));
  const rest = withOldCpuAndMemory(now, before);
  if (equalAsType(builtinTypes, 'api.core.v1.ResourceRequirements', rest, before ?? {})) return;
  yield fieldErrors.forbidden(path, `${onlyCpuAndMemory} at pod-level`);
}

function* validateInitContainer(container: Container, old: Container, path: FieldPath): Findings {
  if (changesOthers(container, old)) {
    yield fieldErrors.forbidden(path, 'only cpu and memory resources for init or sidecar containers are mutable');
  }
  if (isSidecar(container) || sameContainer(container, old)) return;
  if (container.resizePolicy?.some(({ restartPolicy }) => restartPolicy === 'RestartContainer')) {
    const message = 'non-sidecar init containers with a resize policy of RestartContainer cannot be resized';
    yield fieldErrors.forbidden(path, message);
  }
}

/** Checks a resize. Only amounts of CPU and memory may change, and the QoS class must stay. */
export function* validateResize(pod: Pod, old: Pod): Findings {
  const path = fieldPath('spec');
  if (isMirrorPod(old)) {
    yield notForStaticPods('cannot be resized');
    return;
  }
  if (old.spec.os?.name === 'windows') {
    yield fieldErrors.forbidden('[]', 'windows pods cannot be resized');
    return;
  }
  if (qosClassOf(pod) !== storedQosClass(old)) {
    const message = 'Pod QOS Class may not change as a result of resizing';
    yield fieldErrors.invalid(path, pod.status?.qosClass ?? '', message);
  }
  // A kubelet that can resize reports the resources of running containers.
  const running = old.status?.containerStatuses?.find(({ state }) => state?.running);
  if (running && !running.resources)
    yield fieldErrors.forbidden(path, 'Pod running on node without support for resize');
  yield* validatePodLevel(pod, old);
  const moved = [...validateSameContainers(pod, old)];
  yield* moved;
  if (moved.length > 0) return;
  for (const list of ['initContainers', 'containers'] as const) {
    for (const [i, container] of (pod.spec[list] ?? []).entries()) {
      const field = path.child(list).index(i).child('resources');
      yield* mustKeepResources(container.resources, old.spec[list]?.[i]?.resources, 'resource', field);
    }
  }
  for (const [i, container] of pod.spec.containers.entries()) {
    if (changesOthers(container, old.spec.containers[i] as Container))
      yield fieldErrors.forbidden(path, onlyCpuAndMemory);
  }
  for (const [i, container] of (pod.spec.initContainers ?? []).entries()) {
    const before = old.spec.initContainers?.[i] as Container;
    yield* validateInitContainer(container, before, path.child('initContainers').index(i));
  }
}

import { containerStatusesOf, containersOf, isSidecar } from '@trireme/rules/pods';
import type { Container, ContainerStatus, Event, Pod, Volume, VolumeMount } from '@trireme/schema/types/core/v1';
import { eventsOf } from '../events.ts';
import type { Reading } from '../reads.ts';
import { podEvidence } from '../reads.ts';

/** The absolute paths in a line, without those of the runtime itself. */
export const pathsIn = (line: string): readonly string[] =>
  (line.match(/(?<![\w/.:])\/[\w.@+-][\w./@+-]*/g) ?? []).filter((path) => !/^\/(proc|bin\/(ba)?sh$)/.test(path));

export interface PodContainer {
  readonly pod: Pod;
  readonly spec: Container;
  readonly status: ContainerStatus;
  /** True for an init container that must end before the next container starts. */
  readonly isInit: boolean;
  /** 'init container "migrate"'. */
  readonly title: string;
}

/** The latest event of the container whose message matches. */
export function* containerEvent(
  { pod, spec }: Pick<PodContainer, 'pod' | 'spec'>,
  pattern: RegExp,
): Reading<Event | undefined> {
  return (yield* eventsOf(pod)).find(
    ({ involvedObject, message = '' }) => involvedObject.fieldPath?.endsWith(`{${spec.name}}`) && pattern.test(message),
  );
}

/** A line for the details of a finding that waits for these containers to end. Empty unless one of them is simulated. */
export function simulationNote(statuses: readonly ContainerStatus[]): readonly string[] {
  if (!statuses.some(({ state, containerID }) => state?.running && containerID?.startsWith('simulated://'))) return [];
  return ['its node is simulated: only simple shell commands end, and any other program runs for ever'];
}

/** The innermost mount that has the path. */
export function mountOf({ spec }: PodContainer, path: string): VolumeMount | undefined {
  return (spec.volumeMounts ?? [])
    .filter(({ mountPath }) => `${path}/`.startsWith(`${mountPath.replace(/\/$/, '')}/`))
    .toSorted((a, b) => b.mountPath.length - a.mountPath.length)[0];
}

/** In the order of their start, but ready containers last. */
export function suspectsOf(pod: Pod): readonly PodContainer[] {
  const statuses = new Map(containerStatusesOf(pod).map((status) => [status.name, status]));
  const containers = containersOf(pod.spec).flatMap((spec, at) => {
    const status = statuses.get(spec.name);
    const startsEarly = at < (pod.spec.initContainers?.length ?? 0);
    // The kubelet stops the sidecars of a pod that has failed, so their exit codes mean nothing.
    if (!status || (startsEarly && isSidecar(spec) && pod.status?.phase === 'Failed')) return [];
    const isInit = startsEarly && !isSidecar(spec);
    return [{ pod, spec, status, isInit, title: `${isInit ? 'init ' : ''}container "${spec.name}"` }];
  });
  return containers.sort((a, b) => Number(a.status.ready) - Number(b.status.ready));
}

export function* ownEvidence({ pod, spec }: PodContainer) {
  return (yield* podEvidence(pod))?.containers.find(({ name }) => name === spec.name);
}

export function volumeOf({ pod }: PodContainer, mount: VolumeMount | undefined): Volume | undefined {
  return pod.spec.volumes?.find(({ name }) => name === mount?.name);
}

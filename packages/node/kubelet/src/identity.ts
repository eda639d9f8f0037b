import { isSidecar } from '@trireme/rules/pods';
import type { Container, EphemeralContainer, ObjectReference, Pod } from '@trireme/schema/types/core/v1';

/**
 * Labels and annotations that connect sandboxes and containers in the runtime to their pods. They are upstream's, so that
 * crictl and other tools understand them.
 */
export const labels = {
  podName: 'io.kubernetes.pod.name',
  podNamespace: 'io.kubernetes.pod.namespace',
  podUid: 'io.kubernetes.pod.uid',
  containerName: 'io.kubernetes.container.name',
} as const;

export const annotations = {
  containerHash: 'io.kubernetes.container.hash',
  restartCount: 'io.kubernetes.container.restartCount',
  terminationMessagePath: 'io.kubernetes.container.terminationMessagePath',
  terminationMessagePolicy: 'io.kubernetes.container.terminationMessagePolicy',
  /** Not upstream's. The path of the termination message on the node, for a kubelet that did not start the container. */
  terminationMessageHostPath: 'trireme.dev/termination-message-host-path',
  /** Not upstream's. The resources of the container at its creation, as JSON. */
  containerResources: 'trireme.dev/container-resources',
  /** Not upstream's. The `spec.resources` of the pod at the creation of the container, as JSON. */
  podResources: 'trireme.dev/pod-resources',
  /** Not upstream's. The `StopSettings` of the container, as JSON. */
  stopSettings: 'trireme.dev/stop-settings',
  /** Not upstream's. How often all containers of the pod had restarted; absent for 0. */
  restartRound: 'trireme.dev/restart-round',
  podTerminationGracePeriod: 'io.kubernetes.pod.terminationGracePeriod',
} as const;

export type ContainerKind = 'init' | 'sidecar' | 'app' | 'ephemeral';

export interface PodContainer {
  readonly kind: ContainerKind;
  readonly container: Container;
}

/** All containers of a pod in start order: init containers and sidecars, then main containers, then ephemeral containers. */
export function podContainers(pod: Pod): readonly PodContainer[] {
  return [
    ...(pod.spec.initContainers ?? []).map(
      (container): PodContainer => ({ kind: isSidecar(container) ? 'sidecar' : 'init', container }),
    ),
    ...pod.spec.containers.map((container): PodContainer => ({ kind: 'app', container })),
    ...(pod.spec.ephemeralContainers ?? []).map(
      (container): PodContainer => ({ kind: 'ephemeral', container: asContainer(container) }),
    ),
  ];
}

/** An ephemeral container has the fields of a container and a target. */
function asContainer(ephemeral: EphemeralContainer): Container {
  const { targetContainerName: _target, ...container } = ephemeral;
  return container;
}

export function findContainer(pod: Pod, name: string): PodContainer | undefined {
  return podContainers(pod).find((entry) => entry.container.name === name);
}

/** The pod's name in messages: 'web_default(6f3c...)'. */
export function describePod(pod: Pod): string {
  return `${pod.metadata.name}_${pod.metadata.namespace}(${pod.metadata.uid})`;
}

export function podUid(pod: Pod): string {
  return pod.metadata.uid ?? '';
}

/** The subject of an event about one container: the pod, with the path of the container in its spec. */
export function containerReference(pod: Pod, container: string): ObjectReference {
  const { name, namespace, uid, resourceVersion } = pod.metadata;
  const isInit = pod.spec.initContainers?.some((entry) => entry.name === container);
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    name,
    namespace,
    uid,
    resourceVersion,
    fieldPath: `spec.${isInit ? 'initContainers' : 'containers'}{${container}}`,
  };
}

/** 'containerd://3f2a...' */
export function containerIdText(runtimeName: string, id: string): string {
  return `${runtimeName}://${id}`;
}

import type { ContainerConfig, DeviceAccess, ImageInfo, RuntimeMount, UserMappings } from '@trireme/ports';
import { isSidecar } from '@trireme/rules/pods';
import { formatJson } from '@trireme/schema';
import type { Container, Pod } from '@trireme/schema/types/core/v1';
import { firstOfEachPath } from '../devices/device-access.ts';
import { annotations, labels } from '../identity.ts';
import { stopSettingsOf } from '../node/suspension.ts';
import { containerLogName } from '../pod-paths.ts';
import { type PodSettings, podAnnotations, podLabels } from '../sandbox/sandbox-config.ts';
import { containerHash } from './container-hash.ts';
import { expandAll } from './expansion.ts';
import { linuxResources } from './linux-resources.ts';
import { containerSecurityContext } from './security-context.ts';

export interface ContainerConfigInput {
  readonly pod: Pod;
  readonly container: Container;
  readonly restartCount: number;
  readonly round?: number | undefined;
  readonly image: ImageInfo;
  readonly variables: ReadonlyMap<string, string>;
  readonly mounts: readonly RuntimeMount[];
  /** Default none. */
  readonly devices?: ContainerConfig['devices'];
  /** From device plugins. The container's own variables, mounts and devices take precedence. */
  readonly deviceAccess?: DeviceAccess | undefined;
  /** The file for the termination message, on the node. */
  readonly messagePath: string;
  /** Set if the pod has a user namespace. */
  readonly users?: UserMappings | undefined;
  /** For an ephemeral container: the container whose processes it sees. */
  readonly targetContainerId?: string | undefined;
}

export function containerConfig(input: ContainerConfigInput, settings: PodSettings): ContainerConfig {
  const { pod, container, restartCount, image, users, deviceAccess } = input;
  const { variables, mounts, devices } = withDeviceAccess(input);
  const expanded = (texts: readonly string[] = []): readonly string[] => expandAll(texts, variables);
  return {
    name: container.name,
    attempt: restartCount,
    image: image.id,
    userImage: container.image ?? '',
    command: expanded(container.command),
    args: expanded(container.args),
    workingDir: container.workingDir ?? '',
    envs: [...variables].map(([key, value]) => ({ key, value })),
    mounts: users ? mounts.map((mount) => ({ ...mount, users })) : mounts,
    devices,
    ...(deviceAccess && { cdiDevices: deviceAccess.cdiDevices }),
    labels: { ...podLabels(pod), [labels.containerName]: container.name },
    annotations: {
      ...deviceAccess?.annotations,
      ...podAnnotations(pod),
      [annotations.containerHash]: containerHash(container),
      [annotations.stopSettings]: formatJson(stopSettingsOf(pod, container.name)),
      [annotations.restartCount]: String(restartCount),
      ...(input.round ? { [annotations.restartRound]: String(input.round) } : {}),
      [annotations.containerResources]: JSON.stringify(container.resources ?? {}),
      ...(pod.spec.resources && { [annotations.podResources]: JSON.stringify(pod.spec.resources) }),
      [annotations.terminationMessagePath]: container.terminationMessagePath ?? '/dev/termination-log',
      [annotations.terminationMessagePolicy]: container.terminationMessagePolicy ?? 'File',
      [annotations.terminationMessageHostPath]: input.messagePath,
    },
    logPath: containerLogName(container.name, restartCount),
    stdin: container.stdin ?? false,
    stdinOnce: container.stdinOnce ?? false,
    tty: container.tty ?? false,
    ...(container.lifecycle?.stopSignal ? { stopSignal: container.lifecycle.stopSignal } : {}),
    ...(isOrdinaryInit(pod, container) ? { runsToCompletion: true } : {}),
    resources: linuxResources(pod, container, settings),
    securityContext: containerSecurityContext(pod, container, image, settings.seccomp, input),
  };
}

function withDeviceAccess({ variables, mounts, devices = [], deviceAccess }: ContainerConfigInput) {
  if (!deviceAccess) return { variables, mounts, devices };
  const added = deviceAccess.mounts.map(
    ({ readOnly, ...paths }): RuntimeMount => ({ ...paths, readonly: readOnly, propagation: 'private' }),
  );
  return {
    variables: new Map([...Object.entries(deviceAccess.envs), ...variables]),
    mounts: firstOfEachPath([...mounts, ...added]),
    devices: firstOfEachPath([...devices, ...deviceAccess.devices]),
  };
}

function isOrdinaryInit(pod: Pod, { name }: Container): boolean {
  return (pod.spec.initContainers ?? []).some((init) => init.name === name && !isSidecar(init));
}

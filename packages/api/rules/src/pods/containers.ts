import type { Container, ContainerStatus, Pod, PodSpec } from '@trireme/schema/types/core/v1';

/** True for an init container that keeps running beside the pod's main containers. */
export function isSidecar({ restartPolicy }: Pick<Container, 'restartPolicy'>): boolean {
  return restartPolicy === 'Always';
}

/** The sidecars of a pod, in the order in which they start. */
export function sidecarsOf({ initContainers }: Pick<PodSpec, 'initContainers'>): readonly Container[] {
  return initContainers?.filter(isSidecar) ?? [];
}

/** Init containers, sidecars and main containers, in the order in which they start. Without ephemeral containers. */
export function containersOf(spec: Pick<PodSpec, 'initContainers' | 'containers'>): readonly Container[] {
  return [...(spec.initContainers ?? []), ...spec.containers];
}

/** True if the exit of one container can restart all containers of the pod, whatever their restart policies are. */
export function mayRestartAll(spec: Pick<PodSpec, 'initContainers' | 'containers'>): boolean {
  return containersOf(spec).some(({ restartPolicyRules }) =>
    restartPolicyRules?.some(({ action }) => action === 'RestartAllContainers'),
  );
}

/** The statuses of the containers of `containersOf`, in the same order. */
export function containerStatusesOf({ status }: Pick<Pod, 'status'>): readonly ContainerStatus[] {
  return [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
}

/** The action of the first restart rule that matches this exit code. */
export function ruleAction({ restartPolicyRules = [] }: Container, exitCode: number): string | undefined {
  return restartPolicyRules.find(
    ({ exitCodes }) => exitCodes && (exitCodes.values ?? []).includes(exitCode) === (exitCodes.operator !== 'NotIn'),
  )?.action;
}

import type { PodSandboxConfig, UserMappings } from '@trireme/ports';
import type { Pod } from '@trireme/schema/types/core/v1';
import { type NodeResources, sandboxResources } from '../container/linux-resources.ts';
import { type SeccompSettings, sandboxSecurityContext } from '../container/security-context.ts';
import { annotations, labels, podContainers, podUid } from '../identity.ts';
import { type PodPaths, podLogDirectory } from '../pod-paths.ts';
import { type CgroupSettings, podCgroup } from './pod-cgroups.ts';
import { type ClusterDns, podDns, sandboxHostname } from './pod-network-files.ts';
import { sysctlsOf } from './sysctls.ts';

/** Settings that are the same for all pods of a node. */
export interface PodSettings extends PodPaths, NodeResources, CgroupSettings {
  readonly clusterDns: ClusterDns;
  readonly pluginRanges?: (() => readonly string[]) | undefined;
  readonly seccomp: SeccompSettings;
  readonly seLinux?: boolean | undefined;
}

/** How the runtime isolates a pod from its host. */
export interface SandboxIsolation {
  /** The handler of the pod's RuntimeClass; empty for the default handler. */
  readonly runtimeHandler: string;
  /** Set if the pod has a user namespace. */
  readonly users?: UserMappings | undefined;
}

export function sandboxConfig(
  pod: Pod,
  attempt: number,
  settings: PodSettings,
  { runtimeHandler, users }: SandboxIsolation,
): PodSandboxConfig {
  const { metadata } = pod;
  return {
    name: metadata.name,
    namespace: metadata.namespace ?? '',
    uid: podUid(pod),
    attempt,
    hostname: sandboxHostname(pod, settings.clusterDns.domain),
    logDirectory: podLogDirectory(settings, pod),
    dns: podDns(pod, settings.clusterDns),
    portMappings: portMappings(pod),
    labels: { ...metadata.labels, ...podLabels(pod) },
    annotations: { ...metadata.annotations, ...podAnnotations(pod) },
    cgroupParent: podCgroup(pod, settings.rootCgroup),
    sysctls: sysctlsOf(pod),
    securityContext: sandboxSecurityContext(pod, users),
    runtimeHandler,
    ...sandboxResources(pod),
  };
}

/** On the host network, ports of containers are ports of the node without a mapping. */
function portMappings(pod: Pod): PodSandboxConfig['portMappings'] {
  if (pod.spec.hostNetwork) return [];
  return podContainers(pod).flatMap(({ container }) =>
    (container.ports ?? []).flatMap(({ containerPort, hostPort, hostIP, protocol = 'TCP' }) =>
      hostPort ? [{ protocol, containerPort, hostPort, hostIp: hostIP ?? '' }] : [],
    ),
  );
}

export function podLabels(pod: Pod): Readonly<Record<string, string>> {
  return {
    [labels.podName]: pod.metadata.name,
    [labels.podNamespace]: pod.metadata.namespace ?? '',
    [labels.podUid]: podUid(pod),
  };
}

export function podAnnotations(pod: Pod): Readonly<Record<string, string>> {
  return { [annotations.podTerminationGracePeriod]: String(pod.spec.terminationGracePeriodSeconds ?? 30) };
}

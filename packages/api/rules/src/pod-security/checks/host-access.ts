import type { Container } from '@trireme/schema/types/core/v1';
import {
  containersText,
  everyContainer,
  namesOf,
  type PodCheck,
  plural,
  quoted,
  settersOf,
  sortedSet,
} from '../pod-check.ts';

export const hostNamespaces: PodCheck = ({ spec }) => {
  const shared = (['hostNetwork', 'hostPID', 'hostIPC'] as const).filter((field) => spec[field]);
  if (shared.length === 0) return undefined;
  return { reason: 'host namespaces', detail: shared.map((field) => `${field}=true`).join(', ') };
};

export const hostPathVolumes: PodCheck = ({ spec }) => {
  const names = namesOf((spec.volumes ?? []).filter(({ hostPath }) => hostPath));
  if (names.length === 0) return undefined;
  return { reason: 'hostPath volumes', detail: `${plural('volume', names)} ${quoted(names)}` };
};

export const hostPorts: PodCheck = ({ spec }) => {
  const portsOf = ({ ports = [] }: Container): readonly string[] =>
    ports.flatMap(({ hostPort }) => (hostPort ? [String(hostPort)] : []));
  const containers = everyContainer(spec).filter((container) => portsOf(container).length > 0);
  if (containers.length === 0) return undefined;
  const ports = sortedSet(containers.flatMap(portsOf));
  const verb = containers.length === 1 ? 'uses' : 'use';
  const detail = `${containersText(namesOf(containers))} ${verb} ${plural('hostPort', ports)} ${ports.join(', ')}`;
  return { reason: 'hostPort', detail };
};

/** A probe or hook with a host would let a pod send requests from its node to any address. */
export const hostProbesAndHooks: PodCheck = ({ spec }) => {
  const containers = everyContainer(spec).filter((container) => hostsOf(container).length > 0);
  if (containers.length === 0) return undefined;
  const names = sortedSet(namesOf(containers));
  const hosts = sortedSet(containers.flatMap(hostsOf));
  const verb = names.length === 1 ? 'uses' : 'use';
  const detail = `${containersText(names)} ${verb} ${plural('probe or lifecycle host', hosts)} ${quoted(hosts)}`;
  return { reason: 'probe or lifecycle host', detail };
};

function hostsOf({ livenessProbe, readinessProbe, startupProbe, lifecycle }: Container): readonly string[] {
  const handlers = [livenessProbe, readinessProbe, startupProbe, lifecycle?.postStart, lifecycle?.preStop];
  return handlers
    .flatMap((handler) => [handler?.httpGet?.host, handler?.tcpSocket?.host])
    .filter((host) => !!host) as string[];
}

export const windowsHostProcess: PodCheck = ({ spec }) => {
  const { text } = settersOf(spec, ({ windowsOptions }) => windowsOptions?.hostProcess === true);
  if (text === '') return undefined;
  return { reason: 'hostProcess', detail: `${text} must not set securityContext.windowsOptions.hostProcess=true` };
};

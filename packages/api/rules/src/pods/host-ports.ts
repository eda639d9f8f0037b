import type { ContainerPort, Pod } from '@trireme/schema/types/core/v1';
import { sidecarsOf } from './containers.ts';

/** The ports that the pod occupies on its node. */
export function hostPortsOf({ spec }: Pod): readonly ContainerPort[] {
  return [...sidecarsOf(spec), ...spec.containers].flatMap(({ ports = [] }) =>
    ports.filter(({ hostPort = 0 }) => hostPort > 0),
  );
}

/** 'TCP/0.0.0.0/8080' for each host port. */
export function hostPortKeys(pod: Pod): readonly string[] {
  return hostPortsOf(pod).map(
    ({ protocol = 'TCP', hostIP, hostPort }) => `${protocol}/${hostIP || '0.0.0.0'}/${hostPort}`,
  );
}

/** `used`: the keys of the host ports in use. 0.0.0.0 conflicts with every address. */
export function isHostPortUsed(
  { protocol = 'TCP', hostIP, hostPort }: ContainerPort,
  used: ReadonlySet<string>,
): boolean {
  const anyAddress = !hostIP || hostIP === '0.0.0.0';
  for (const key of used) {
    const [usedProtocol, address, number] = key.split('/');
    if (usedProtocol !== protocol || Number(number) !== hostPort) continue;
    if (anyAddress || address === '0.0.0.0' || address === hostIP) return true;
  }
  return false;
}

import type { FieldPath } from '@trireme/api-machinery';
import type { ContainerPort, PodSpec } from '@trireme/schema/types/core/v1';
import { allContainers } from '../all-containers.ts';

interface PlacedPort {
  readonly port: ContainerPort;
  readonly path: FieldPath;
}

/**
 * The conflict of two ports with the same number and protocol, as upstream's warning names it; undefined if there is
 * none.
 */
function relationOf(a: ContainerPort, b: ContainerPort): string | undefined {
  const [hostA, hostB] = [a.hostPort ?? 0, b.hostPort ?? 0];
  const [ipA, ipB] = [a.hostIP ?? '', b.hostIP ?? ''];
  if (hostA === hostB && ipA === ipB) return 'duplicate';
  if (hostA === 0 || hostB === 0) return 'overlapping';
  return hostA === hostB && (ipA === '') !== (ipB === '') ? 'dangerously ambiguous' : undefined;
}

function hostIpAlone({ name = '', hostPort = 0, containerPort, protocol, hostIP }: ContainerPort): string | undefined {
  if (!hostIP || hostPort !== 0) return undefined;
  return `hostIP set without hostPort: {Name:${name} HostPort:0 ContainerPort:${containerPort} Protocol:${protocol} HostIP:${hostIP}}`;
}

/** A port is compared with this many of its number, because comparing all pairs takes quadratic time. */
const maxCompared = 8;

function* repeatedPorts(ports: readonly PlacedPort[]): Iterable<string> {
  const byNumber = new Map<string, readonly PlacedPort[]>();
  for (const { port, path } of ports) {
    const alone = hostIpAlone(port);
    if (alone) yield `${path}: ${alone}`;
    const key = `${port.containerPort}/${port.protocol}`;
    const others = byNumber.get(key) ?? [];
    if (others.length < maxCompared) byNumber.set(key, [...others, { port, path }]);
    for (const other of others) {
      const relation = relationOf(port, other.port);
      if (relation) yield `${path}: ${relation} port definition with ${other.path}`;
    }
  }
}

/** Warns of conflicting ports. Validation refuses most of them only within one container. */
export function* portWarnings(spec: PodSpec, path: FieldPath): Iterable<string> {
  const ports = [...allContainers(spec, path)].flatMap(([container, at]) =>
    (container.ports ?? []).map((port, i): PlacedPort => ({ port, path: at.child('ports').index(i) })),
  );
  yield* repeatedPorts(ports);
  const named = new Map<string, FieldPath>();
  for (const { port, path: at } of ports) {
    if (!port.name) continue;
    const first = named.get(port.name);
    if (first) {
      yield `${at}: duplicate port name "${port.name}" with ${first}, services and probes that select ports by name will use ${first}`;
    } else named.set(port.name, at);
  }
}

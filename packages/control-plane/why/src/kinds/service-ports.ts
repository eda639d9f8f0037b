import { containersOf, isPodReady } from '@trireme/rules/pods';
import type { Pod, Service, ServicePort } from '@trireme/schema/types/core/v1';
import { type Finding, failing, ok, waiting } from '../finding.ts';
import { backendsOf, samplesOf, slicesOf } from '../network/endpoints.ts';
import { closedPort } from '../network/listening.ts';
import { collect, type Reading } from '../reads.ts';
import { kubectlOn, listed, present, titleOf } from '../wording.ts';
import { workloadOf } from '../workloads/owned.ts';

const portsOf = ({ spec }: Pod) => containersOf(spec).flatMap((container) => container.ports ?? []);

function declares(pod: Pod, { targetPort, port, protocol = 'TCP' }: ServicePort): boolean {
  return portsOf(pod).some(
    (each) => [each.name, each.containerPort].includes(targetPort ?? port) && (each.protocol ?? 'TCP') === protocol,
  );
}

/** An unknown name is a fault. An unknown number is only a hint, since a program can listen on ports that its pod does not declare. */
export function undeclaredPort(service: Service, selected: readonly Pod[]): Finding | undefined {
  const unknown = (service.spec?.ports ?? []).filter((port) => !selected.some((pod) => declares(pod, port)));
  const first = unknown.find(({ targetPort }) => typeof targetPort === 'string') ?? unknown[0];
  if (!first) return undefined;
  const { port, targetPort: target = port, protocol = 'TCP' } = first;
  const declared = selected.flatMap(portsOf);
  const texts = new Set(
    declared.map(({ name, containerPort }) => (name ? `${containerPort} (${name})` : `${containerPort}`)),
  );
  const extras = { details: [`ports of its pods: ${listed([...texts])}`], command: kubectlOn(service, 'edit') };
  const other = declared.find(({ name, containerPort }) => name === target || containerPort === target);
  if (other) {
    const message = `sends ${protocol} to the port ${target}, which its pods declare for ${other.protocol ?? 'TCP'}`;
    return (typeof target === 'string' ? failing : ok)(service, 'ProtocolMismatch', message, {
      ...extras,
      next: 'Give the Service and the container the same protocol.',
    });
  }
  if (typeof target === 'string')
    return failing(service, 'PortNotFound', `sends to the port "${target}", which none of its pods has`, {
      ...extras,
      next: 'Correct targetPort.',
    });
  if (declared.length === 0) return undefined;
  return ok(
    service,
    'PortUndeclared',
    `has ready endpoints, but sends to port ${target}, which none of its pods declares`,
    {
      ...extras,
      next: 'If connections are refused, correct targetPort.',
    },
  );
}

/** Endpoints that a user wrote get traffic only if the names of their ports are those of the Service. */
export function* unmatchedPortName(service: Service): Reading<Finding | undefined> {
  const names = ((yield* slicesOf(service)) ?? []).flatMap(({ ports }) => (ports ?? []).map(({ name }) => name ?? ''));
  const port = service.spec?.ports?.find(({ name = '' }) => !names.includes(name));
  if (!port || service.spec?.clusterIP === 'None') return undefined;
  return failing(service, 'PortNotFound', `has no endpoints with a port named "${port.name ?? ''}"`, {
    details: [`names of the ports of its endpoints: ${listed(names.map((name) => `"${name}"`))}`],
    next: 'Give the port the same name in the Service and in its EndpointSlice or Endpoints.',
  });
}

/** Asks the nodes what listens in the pods. 'unknown' if one does not tell, undefined if all ports are served. */
export function* unservedPort(service: Service): Reading<Finding | 'unknown' | undefined> {
  let isKnown = true;
  for (const servicePort of service.spec?.ports ?? []) {
    const samples = samplesOf(yield* backendsOf(service, servicePort));
    const causes = yield* collect(samples, function* ({ pod, port }) {
      const closed =
        pod && (yield* closedPort(pod, port, servicePort.protocol ?? 'TCP', 'the targetPort of the Service'));
      isKnown &&= closed !== undefined;
      return closed ?? [];
    });
    if (causes.length === 0) continue;
    if (causes.length === samples.length)
      return failing(service, 'PortNotServed', `sends port ${servicePort.port} to pods that do not accept it`, {
        causes,
      });
    return failing(
      service,
      'SelectorTooWide',
      `selects also pods that do not serve its port ${servicePort.port}, so some connections fail`,
      {
        details: causes.map(({ object, message }) => `${titleOf(object)} ${message}`),
        ...narrowing(service),
      },
    );
  }
  return isKnown ? undefined : 'unknown';
}

const narrowing = (service: Service) => ({
  next: 'Narrow spec.selector to a label that only the right pods have, or change the labels of the others.',
  command: kubectlOn(service, 'edit'),
});

/** A finding if the ready pods belong to several workloads. That is right for a canary, and wrong if some lack the port. */
export function mixedPods(service: Service, selected: readonly Pod[], areServing: boolean): Finding | undefined {
  const groups = Map.groupBy(selected.filter(isPodReady), workloadOf);
  if (groups.size < 2) return undefined;
  const numbered = (service.spec?.ports ?? []).filter(({ targetPort }) => typeof targetPort !== 'string');
  const lacks = (pod: Pod): boolean =>
    numbered.some((port) => !declares(pod, port) && selected.some((other) => declares(other, port)));
  const details = [...groups]
    .slice(0, 5)
    .flatMap(([name, [pod]]) =>
      present(
        pod && `${name}: image ${pod.spec.containers[0]?.image}${lacks(pod) ? ', does not declare the port' : ''}`,
      ),
    );
  if (!areServing && selected.some(lacks))
    return waiting(service, 'SelectorTooWide', 'selects also pods that do not declare its port', {
      details,
      ...narrowing(service),
    });
  const programs = new Set(
    [...groups.values()].map(([pod]) =>
      JSON.stringify(pod?.spec.containers.map(({ image, command, args }) => [image, command, args])),
    ),
  );
  if (programs.size < 2) return undefined;
  return ok(service, 'SeveralWorkloads', 'spreads its connections over different programs', {
    details,
    next: 'If only one of them should answer, narrow spec.selector.',
  });
}

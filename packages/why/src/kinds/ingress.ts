import { ingressclasses, secrets, services } from '@trireme/schema/resources';
import type { Ingress, IngressServiceBackend } from '@trireme/schema/types/networking/v1';
import { lastWarning } from '../events.ts';
import { type Finding, failing, named, notFound, ok, waiting } from '../finding.ts';
import { followName, type Inquiry } from '../inquiry.ts';
import { collect, get, list, type Reading } from '../reads.ts';
import { kubectl, kubectlOn, listed, listedNames, present } from '../wording.ts';

export function* explainIngress(ingress: Ingress, inquiry: Inquiry): Reading<Finding> {
  const { defaultBackend, rules = [], ingressClassName } = ingress.spec;
  const addresses = (ingress.status?.loadBalancer?.ingress ?? []).flatMap(({ ip, hostname }) =>
    present(ip ?? hostname),
  );
  const backends = [defaultBackend, ...rules.flatMap(({ http }) => (http?.paths ?? []).map(({ backend }) => backend))];
  const byService = Map.groupBy(
    backends.flatMap((backend) => backend?.service ?? []),
    ({ name }) => name,
  );
  const causes = [
    ...(ingressClassName && addresses.length === 0 ? yield* missingClass(ingressClassName) : []),
    ...(yield* collect(byService, ([name, uses]) => serviceProblems(ingress, name, uses, inquiry))),
    ...(yield* missingCertificates(ingress)),
  ];
  if (causes.length > 0)
    return waiting(ingress, 'RoutesAffected', 'depends on objects that are not in order', { causes });
  if (addresses.length > 0) return ok(ingress, 'Ready', `is served at ${listed(addresses)}`);
  return waiting(ingress, 'NoAddress', 'has no address', {
    details: present((yield* lastWarning(ingress))?.message),
    next: ingressClassName
      ? `Check that the controller of the class "${ingressClassName}" runs and has an address.`
      : 'Set spec.ingressClassName.',
  });
}

function* missingClass(name: string): Reading<readonly Finding[]> {
  const classes = yield* list(ingressclasses);
  if (!classes || classes.some(({ metadata }) => metadata.name === name)) return [];
  const next = 'Correct spec.ingressClassName, or install the controller of this class.';
  return [notFound(named(ingressclasses, name), { details: [`existing classes: ${listedNames(classes)}`], next })];
}

function* serviceProblems(
  ingress: Ingress,
  name: string,
  uses: readonly IngressServiceBackend[],
  inquiry: Inquiry,
): Reading<readonly Finding[]> {
  const { namespace } = ingress.metadata;
  const service = yield* get(services, name, namespace);
  if (typeof service === 'object' && service.spec?.ports) {
    const ports = new Set(service.spec.ports.flatMap((port) => present(String(port.port), port.name)));
    const unknown = uses.map(({ port }) => port?.name || String(port?.number)).find((port) => !ports.has(port));
    const advice = { next: 'Correct the port of the backend.', command: kubectlOn(ingress, 'edit') };
    if (unknown)
      return [
        failing(service, 'PortNotFound', `has no port ${unknown}`, {
          details: [`its ports: ${listed([...ports])}`],
          ...advice,
        }),
      ];
  }
  return yield* followName(inquiry, services, name, namespace);
}

function missingCertificates(ingress: Ingress): Reading<readonly Finding[]> {
  const { namespace } = ingress.metadata;
  return collect(new Set(ingress.spec.tls?.flatMap(({ secretName }) => present(secretName))), function* (name) {
    if ((yield* get(secrets, name, namespace)) !== 'absent') return [];
    const command = kubectl(ingress, 'create secret tls', name, '--cert=FILE', '--key=FILE');
    return [notFound(named(secrets, name, namespace), { command })];
  });
}

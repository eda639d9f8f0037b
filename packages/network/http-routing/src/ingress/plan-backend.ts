import { objectKey } from '@trireme/api-machinery';
import { services } from '@trireme/schema/resources';
import type { IngressBackend } from '@trireme/schema/types/networking/v1';
import { guardText, ignoredText, unmetAnnotations } from '../annotation-table.ts';
import { needsTls } from '../http-backend.ts';
import type { CookieAffinity, Destination } from '../routing.ts';
import type { RoutingView } from '../routing-source.ts';
import { createAnnotationReader } from './annotation-reader.ts';
import type { IngressSettings } from './ingress-annotations.ts';
import { type IngressProblem, refusal } from './problem.ts';
import { servicePortOf } from './service-port-of.ts';
import { traefikPrefix } from './traefik/kinds.ts';
import { readService } from './traefik/read-service.ts';

export interface PlannedBackend {
  readonly destination: Destination;
  /** That of the Service's annotations. */
  readonly affinity?: CookieAffinity | undefined;
  readonly problems: readonly IngressProblem[];
}

export const unavailable: Destination = { weight: 1, status: 503 };

export function planBackend(
  backend: IngressBackend | undefined,
  namespace: string,
  { transport, isForTraefik }: IngressSettings,
  view: RoutingView,
): PlannedBackend {
  if (!backend) return { destination: unavailable, problems: [] };
  const found = servicePortOf(backend, namespace, view);
  if ('problem' in found) {
    const reason = found.isUnsupported ? 'BackendUnsupported' : 'BackendNotFound';
    return { destination: unavailable, problems: [{ reason, message: found.problem }] };
  }
  const target = view.get(services, found.port.service, found.port.namespace);
  const named = view.get(services, backend.service?.name ?? '', namespace);
  const port = target?.spec?.ports?.find((each) => each.port === found.port.port);
  const reader = named && createAnnotationReader(named, view, traefikPrefix);
  const own = reader && readService(reader, port, isForTraefik);
  const problems = [...new Set([named, target])].flatMap((service) => {
    if (!service) return [];
    const { unmet = [], followed = [] } = (service === named && reader) || {};
    const about = `service "${objectKey(service)}":`;
    return [...unmet, ...unmetAnnotations(service.metadata.annotations, followed)].map(
      (each): IngressProblem =>
        each.type === 'guard'
          ? refusal(`${about} ${guardText(each)}`, 'to this service')
          : { reason: 'SettingIgnored', message: `${about} ${ignoredText(each)}` },
    );
  });
  const protocol = transport.protocol ?? own?.protocol;
  const wanted = own?.tls?.verify && !transport.tls?.verify ? own.tls : (transport.tls ?? own?.tls);
  if (needsTls(port?.appProtocol) && !wanted) {
    const message = `service "${found.port.namespace}/${found.port.service}": appProtocol ${port?.appProtocol} has no effect; endpoints get HTTP without TLS unless the Ingress sets backend-protocol`;
    problems.push({ reason: 'SettingIgnored', message });
  }
  const tls = wanted && { ...wanted, name: wanted.name ?? `${found.port.service}.${found.port.namespace}.svc` };
  const destination = { weight: 1, backend: found.port, ...(protocol && { protocol }), ...(tls && { tls }) };
  return { destination, affinity: own?.affinity, problems };
}

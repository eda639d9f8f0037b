import { getOwn } from '@trireme/base';
import { objectPath, requestJson } from '@trireme/client';
import { changedFields } from '@trireme/history-client';
import { withObjects } from '@trireme/history-client/host';
import type { Change } from '@trireme/history-client/wire';
import type { HttpTransport } from '@trireme/ports';
import { tlsEntriesOf, tlsSecretName } from '@trireme/rules/acme';
import { ingresses, services } from '@trireme/schema/resources';
import type { Deployment } from '@trireme/schema/types/apps/v1';
import type { Service } from '@trireme/schema/types/core/v1';
import type { Ingress } from '@trireme/schema/types/networking/v1';
import { type Evidence, evidencePath, evidenceRights, type RouteEvidence } from '@trireme/telemetry';
import type { Explanation, Finding } from '@trireme/why';
import { mainCause } from '@trireme/why/problems';
import { changesProgram, nearMs } from '../suspects.ts';

type Name = Pick<Finding['object'], 'kind' | 'namespace' | 'name'>;

/** The clock of a node can be behind that of the server. */
const skewMs = 2000;
const maxCandidates = 20;

const isTo = (change: Change, { kind, namespace, name }: Name): boolean =>
  change.kind === kind && change.namespace === namespace && change.name === name;

const touches = ({ before, after }: Change, paths: RegExp): boolean =>
  !before || !after || changedFields(before, after).some(({ path }) => paths.test(path));

/**
 * The writes that can explain the answers or the certificate of an Ingress or a route. Neither the past nor a copy shows such a fault, so
 * its start is taken from the nodes. Undefined for any other fault.
 */
export async function routeSuspects(
  transport: HttpTransport,
  explanation: Explanation,
  writes: readonly Change[],
): Promise<readonly Change[] | undefined> {
  const { object, reason } = mainCause(explanation);
  const isCertificate = /^(Certificate|HostWithoutCertificate)/.test(reason);
  if (object.kind === 'Pod' || !getOwn(evidenceRights, object.kind)) return undefined;
  if (!isCertificate && explanation.reason !== 'RequestsFail') return undefined;
  const path = evidencePath(object.namespace ?? '', object.kind, object.name);
  const { items } = await requestJson<Evidence<RouteEvidence>>(transport, { path });
  const { isCandidate, matters } = await (isCertificate
    ? ofCertificates(transport, object, reason === 'CertificateExpired' ? items : [])
    : ofAnswers(transport, object, items));
  const candidates = writes.filter(isCandidate).slice(0, maxCandidates);
  return (await Promise.all(candidates.map((change) => withObjects(transport, change)))).filter(matters);
}

/** A certificate expires without any write, so only a write after the end of an `expired` one counts. */
async function ofCertificates(transport: HttpTransport, route: Name, expired: readonly RouteEvidence[]) {
  const ends = expired
    .flatMap(({ certificates }) => certificates)
    .flatMap(({ served }) => (typeof served === 'string' ? [] : served.notAfterMs));
  const sinceMs = ends.length > 0 ? Math.min(...ends) : 0;
  const ingress =
    route.kind === ingresses.kind && (await requestJson<Ingress>(transport, { path: objectPath(ingresses, route) }));
  const names = ingress ? tlsEntriesOf(ingress).map((entry) => tlsSecretName(ingress, entry)) : [];
  const objects = [route, ...names.map((name) => ({ ...route, kind: 'Secret', name }))];
  return {
    isCandidate: (change: Change) => Date.parse(change.time) > sinceMs && objects.some((each) => isTo(change, each)),
    matters: (change: Change) => touches(change, /^data|^spec\.(tls|hostnames|parentRefs)|\.host$/),
  };
}

async function ofAnswers(transport: HttpTransport, route: Name, evidence: readonly RouteEvidence[]) {
  const answers = evidence.flatMap((each) => each.answers);
  // Any client can provoke an answer from 400 to 499.
  const faults = answers.filter(({ status, sign }) => sign !== 'rate-limit' && (sign || status >= 500));
  const failures = faults.length > 0 ? faults : answers.filter(({ status }) => status === 400);
  const [latest] = failures.toSorted((a, b) => b.lastMs - a.lastMs);
  const alike = failures.filter(({ rule, status }) => rule === latest?.rule && status === latest.status);
  const startMs = Math.min(...alike.map(({ firstMs }) => firstMs));
  const backend = latest?.backend && { ...latest.backend, kind: services.kind, name: latest.backend.service };
  const service =
    backend && (await requestJson<Service>(transport, { path: objectPath(services, backend) }).catch(() => undefined));
  const selector = Object.entries(service?.spec?.selector ?? {});
  const isBehind = ({ namespace, after }: Change): boolean => {
    const labels = (after as Deployment | undefined)?.spec.template?.metadata?.labels ?? {};
    const isSelected = selector.length > 0 && selector.every(([key, value]) => getOwn(labels, key) === value);
    return namespace === backend?.namespace && isSelected;
  };
  return {
    isCandidate(change: Change) {
      const beforeMs = startMs - Date.parse(change.time);
      const isRelated = change.mark === 'rollout' || isTo(change, route) || isTo(change, backend ?? route);
      return isRelated && beforeMs > -skewMs && beforeMs < nearMs;
    },
    matters: (change: Change) =>
      change.mark === 'rollout'
        ? isBehind(change) && changesProgram(change)
        : touches(change, /^spec|^metadata\.annotations\..*(ingress|trireme)/),
  };
}

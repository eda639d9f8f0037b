import { timeText } from '@trireme/api-machinery';
import {
  aliasedService,
  classNameOf,
  type IngressProblem,
  ingressProblems,
  ingressRemedies,
  isOurs,
  type RoutingView,
  servicePortKey,
  servicePortOf,
  traefikResources,
  triremeIngressClass,
} from '@trireme/http-routing';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { ingressclasses, secrets, services } from '@trireme/schema/resources';
import type { Service } from '@trireme/schema/types/core/v1';
import type { Ingress, IngressBackend, IngressServiceBackend } from '@trireme/schema/types/networking/v1';
import { eventsOf, lastWarning, lastWriteMs, occurredSince } from '../events.ts';
import { withRouteEvidence } from '../evidence/route-answers.ts';
import { type Finding, failing, named, notFound, ok, waiting, withDetails } from '../finding.ts';
import { missingPort } from '../general/follow-references.ts';
import { followName, type Inquiry } from '../inquiry.ts';
import { missingKey, missingObject } from '../missing.ts';
import { accessTo } from '../network/policies.ts';
import { withoutDataPath } from '../network/simulated-network.ts';
import { collect, get, hintedNames, list, type Reading } from '../reads.ts';
import { kubectl, kubectlOn, listed, listedNames, present } from '../wording.ts';
import { closedByPolicies } from './ingress-policies.ts';

export function* explainIngress(ingress: Ingress, inquiry: Inquiry): Reading<Finding> {
  const problems = yield* confirmed(ingress, yield* evaluate((view) => ingressProblems(ingress, view)));
  const messagesOf = (...reasons: readonly IngressProblem['reason'][]): readonly string[] =>
    problems.filter(({ reason }) => reasons.includes(reason)).map(({ message }) => message);
  const refusals = messagesOf('ProtectionUnavailable');
  if (refusals.length > 0) {
    return failing(ingress, 'ProtectionUnavailable', 'is not served, because it would lack its protection', {
      details: refusals,
      causes: yield* missingKeys(refusals),
      next: ingressRemedies.ProtectionUnavailable,
    });
  }
  const ignored = messagesOf('SettingIgnored');
  const finding = yield* withAnswers(ingress, yield* explainRoutes(ingress, inquiry), inquiry);
  const lost = messagesOf('CanaryIgnored', 'PathInvalid', 'PathConflict', 'BackendUnsupported', 'CertificateInvalid');
  if (lost.length > 0) {
    return failing(ingress, 'NotServedAsWritten', 'is not served as it is written', {
      details: [...lost, ...ignored],
      causes: finding.causes?.filter(({ state }) => state !== 'ok'),
      next: 'Correct or remove these settings.',
      command: kubectlOn(ingress, 'edit'),
    });
  }
  return withDetails(finding, ignored);
}

function* withAnswers(ingress: Ingress, finding: Finding, inquiry: Inquiry): Reading<Finding> {
  if (!(yield* evaluate((view) => isOurs(ingress, view))))
    return withDetails(
      finding,
      present(
        finding.state === 'ok' && 'not checked: its answers and certificates, because another controller serves it',
      ),
    );
  const ports = yield* evaluate((view) => servedPorts(ingress, backendsOf(ingress), view));
  const backends = ports.map(([{ metadata }, port]) => ({
    namespace: metadata.namespace ?? '',
    service: metadata.name,
    port,
  }));
  const found = yield* withRouteEvidence(ingress, finding, backends, inquiry);
  const rewrite = ingress.metadata.annotations?.['nginx.ingress.kubernetes.io/rewrite-target'];
  const paths = (ingress.spec.rules ?? []).flatMap(({ host = '', http }) =>
    (http?.paths ?? []).map(({ path = '', pathType }) => `${host}${path} (${pathType})`),
  );
  // A path that equals the target is not rewritten.
  const rewritten = ingress.spec.rules?.flatMap(({ http }) => http?.paths ?? []).find(({ path }) => path !== rewrite);
  const notes = present(
    paths.length > 0 && `its rules: ${listed(paths)}`,
    rewrite &&
      rewritten &&
      !rewrite.includes('$') &&
      `rewrite-target has no group such as $2, so every path that matches ${rewritten.path} becomes ${rewrite}`,
  );
  return withDetails(found, finding.state === 'ok' ? notes : []);
}

function backendsOf({ spec: { defaultBackend, rules = [] } }: Ingress): readonly (IngressBackend | undefined)[] {
  return [defaultBackend, ...rules.flatMap(({ http }) => (http?.paths ?? []).map(({ backend }) => backend))];
}

/** The values of Secrets are not read, so they all look empty here. The controller has read them, and warns of the wrong ones. */
function confirmed(ingress: Ingress, problems: readonly IngressProblem[]): Reading<readonly IngressProblem[]> {
  return collect(problems, function* (problem) {
    // The same holds for the objects of Traefik, if the user may not read them.
    const missed = traefikResources.find(({ kind }) => problem.message.includes(`but ${kind} "`));
    if (missed && !(yield* list(missed))) {
      const warning = yield* lastWarning(ingress);
      return warning?.reason === problem.reason && warning.message ? [{ ...problem, message: warning.message }] : [];
    }
    const [about, namespace, name] = /secret "([^"/]+)\/([^"]+)" has no/.exec(problem.message) ?? [];
    const secret = name ? yield* get(secrets, name, namespace) : undefined;
    if (!about || typeof secret !== 'object') return [problem];
    const warning = (yield* eventsOf(ingress)).find(
      (event) => event.message?.includes(about) && occurredSince(event, timeText(lastWriteMs(secret))),
    );
    return warning?.message ? [{ ...problem, message: warning.message }] : [];
  });
}

/** Calls a pure function of the data path again and again, each time with the objects that it has missed. */
function* evaluate<R>(decide: (view: RoutingView) => R): Reading<R> {
  const known = new Map<string, unknown>();
  const missed = new Map<string, Reading<unknown>>();
  const read = (key: string, reading: Reading<unknown>): unknown => {
    if (!known.has(key)) missed.set(key, reading);
    return known.get(key) === 'absent' ? undefined : known.get(key);
  };
  const view: RoutingView = {
    get: <T extends ApiObject>(ref: ResourceRef<T>, name: string, namespace?: string) =>
      read(
        `${ref.resource}/${namespace}/${name}`,
        ref.resource === ingressclasses.resource ? classNamed(name) : get(ref, name, namespace),
      ) as T | undefined,
    list: <T extends ApiObject>(ref: ResourceRef<T>, namespace?: string) =>
      (read(`${ref.resource}/${namespace}`, listIfAny(ref, namespace)) ?? []) as readonly T[],
  };
  for (;;) {
    const result = decide(view);
    if (missed.size === 0) return result;
    for (const [key, reading] of missed) known.set(key, yield* reading);
    missed.clear();
  }
}

/** A user who may not read classes still knows the built-in one by its name. Any other class may have another controller. */
function* classNamed(name: string): Reading<unknown> {
  const assumed =
    name === triremeIngressClass.metadata.name ? triremeIngressClass : { ...triremeIngressClass, spec: {} };
  return (yield* get(ingressclasses, name)) ?? assumed;
}

/** Many clusters lack the kinds of Traefik, which is no failure to report. */
function* listIfAny(ref: ResourceRef<ApiObject>, namespace: string | undefined): Reading<unknown> {
  const isOptional = traefikResources.some(({ group }) => group === ref.group);
  return isOptional && (yield* hintedNames(ref, { namespace })).length === 0 ? [] : yield* list(ref, { namespace });
}

function* explainRoutes(ingress: Ingress, inquiry: Inquiry): Reading<Finding> {
  const ingressClassName = classNameOf(ingress);
  const addresses = (ingress.status?.loadBalancer?.ingress ?? []).flatMap(({ ip, hostname }) =>
    present(ip ?? hostname),
  );
  const backends = backendsOf(ingress);
  const byService = Map.groupBy(
    backends.flatMap((backend) => backend?.service ?? []),
    ({ name }) => name,
  );
  const isServed = yield* evaluate((view) => isOurs(ingress, view));
  const causes = [
    ...(ingressClassName && !isServed && addresses.length === 0 ? yield* missingClass(ingress, ingressClassName) : []),
    ...(yield* collect(byService, ([name, uses]) => serviceProblems(ingress, name, uses, inquiry))),
    ...(yield* missingCertificates(ingress)),
    ...(yield* collect(yield* evaluate((view) => servedPorts(ingress, backends, view)), ([service, port]) =>
      closedByPolicies(service, port),
    )),
    ...(yield* collect(isServed ? [] : byService.keys(), function* (name) {
      const service = yield* get(services, name, ingress.metadata.namespace);
      return typeof service === 'object' ? (yield* accessTo(service)).causes : [];
    })),
  ];
  if (causes.length > 0)
    return waiting(ingress, 'RoutesAffected', 'depends on objects that are not in order', { causes });
  if (addresses.length > 0) return ok(ingress, 'Ready', `is served at ${listed(addresses)}`);
  const simulated = isServed && (yield* withoutDataPath(ingress));
  return (
    simulated ||
    waiting(ingress, 'NoAddress', 'has no address', {
      details: present((yield* lastWarning(ingress))?.message),
      next: ingressClassName
        ? `Check that the controller of the class "${ingressClassName}" runs and has an address.`
        : `It names no class. Set spec.ingressClassName to one of: ${listedNames((yield* list(ingressclasses)) ?? [])}.`,
    })
  );
}

/** The ports of Services that the built-in data path sends the requests of an Ingress to. */
function servedPorts(ingress: Ingress, backends: readonly (IngressBackend | undefined)[], view: RoutingView) {
  const found = new Map<string, readonly [Service, number]>();
  for (const backend of isOurs(ingress, view) ? backends : []) {
    const result = backend && servicePortOf(backend, ingress.metadata.namespace ?? '', view);
    if (!result || 'problem' in result) continue;
    const service = view.get(services, result.port.service, result.port.namespace);
    if (service) found.set(servicePortKey(result.port), [service, result.port.port]);
  }
  return [...found.values()];
}

function* missingClass({ spec }: Ingress, name: string): Reading<readonly Finding[]> {
  const classes = yield* list(ingressclasses);
  if (!classes || classes.some(({ metadata }) => metadata.name === name)) return [];
  const setting = spec.ingressClassName ? 'spec.ingressClassName' : 'the annotation kubernetes.io/ingress.class';
  const next = `Correct ${setting}, or install the controller of this class.`;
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
  const alias = typeof service === 'object' ? aliasedService(service) : undefined;
  if (alias) return yield* followName(inquiry, services, alias.name, alias.namespace);
  const wrongPorts = uses.flatMap(({ port }) =>
    typeof service === 'object' ? missingPort(service, port?.name || (port?.number ?? 0), 'the backend') : [],
  );
  if (wrongPorts.length > 0)
    return wrongPorts.slice(0, 1).map((each) => ({ ...each, command: kubectlOn(ingress, 'edit') }));
  return yield* followName(inquiry, services, name, namespace);
}

function missingCertificates(ingress: Ingress): Reading<readonly Finding[]> {
  const { namespace } = ingress.metadata;
  return collect(new Set(ingress.spec.tls?.flatMap(({ secretName }) => present(secretName))), function* (name) {
    const secret = yield* get(secrets, name, namespace);
    if (secret !== 'absent')
      return secret
        ? ['tls.crt', 'tls.key']
            .flatMap((key) => missingKey(secret, key, 'Create the Secret again with: kubectl create secret tls.'))
            .slice(0, 1)
        : [];
    const command = kubectl(ingress, 'create secret tls', name, '--cert=FILE', '--key=FILE');
    return [yield* missingObject(secrets, name, namespace, { command })];
  });
}

/** The Secrets that lack the key which a message of the controller names. */
function missingKeys(messages: readonly string[]): Reading<readonly Finding[]> {
  return collect(messages, function* (message) {
    const [, namespace, name, key = ''] = /secret "([^"/]+)\/([^"]+)" has no [^"]*key "([^"]+)"/.exec(message) ?? [];
    const secret = name && (yield* get(secrets, name, namespace));
    return typeof secret === 'object' ? missingKey(secret, key, `Store the value under the key "${key}".`) : [];
  });
}

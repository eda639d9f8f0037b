import {
  dnsSubdomainErrors,
  type FieldPath,
  fieldErrors,
  fieldPath,
  wildcardSubdomainErrors,
} from '@trireme/api-machinery';
import type { HTTPIngressPath, Ingress, IngressRule, IngressTLS } from '@trireme/schema/types/networking/v1';
import { type Findings, mustBeOneOfIfSet, mustFit, mustFitIfGiven, mustFitIfSet } from '../../field-rules.ts';
import { looksLikeIp } from '../../ip-rules.ts';
import { validateBackend } from './validate-backend.ts';

const types = ['Exact', 'ImplementationSpecific', 'Prefix'];
/** Servers read these parts of a path in different ways. */
const ambiguousParts = ['//', '/./', '/../', '%2f', '%2F'];
const ambiguousEnds = ['/..', '/.'];

export const classAnnotation = 'kubernetes.io/ingress.class';

/** Faults that an update may keep because the stored Ingress has them. */
export interface Tolerances {
  readonly secretNames: boolean;
  readonly wildcardRules: boolean;
}

export function tolerancesFor(old: Ingress | undefined): Tolerances {
  const { tls = [], rules = [] } = old?.spec ?? {};
  return {
    secretNames: tls.some(({ secretName }) => !!secretName && dnsSubdomainErrors(secretName).length > 0),
    wildcardRules: rules.some((rule) => rule.host?.includes('*') && [...validatePaths(rule, fieldPath())].length > 0),
  };
}

function* mustBeHost(path: FieldPath, host: string): Findings {
  yield* mustFit(host.includes('*') ? wildcardSubdomainErrors : dnsSubdomainErrors, path, host);
}

function* validateRule(rule: IngressRule, path: FieldPath, tolerances: Tolerances): Findings {
  const { host = '' } = rule;
  if (host !== '') {
    const hostPath = path.child('host');
    if (looksLikeIp(host)) {
      yield fieldErrors.invalid(hostPath, host, 'must be a DNS name, not an IP address');
    }
    yield* mustBeHost(hostPath, host);
  }
  if (!host.includes('*') || !tolerances.wildcardRules) yield* validatePaths(rule, path);
}

function* validateTls({ hosts = [], secretName }: IngressTLS, path: FieldPath, tolerances: Tolerances): Findings {
  for (const [i, host] of hosts.entries()) yield* mustBeHost(path.child('hosts').index(i), host);
  if (!tolerances.secretNames) yield* mustFitIfSet(dnsSubdomainErrors, path.child('secretName'), secretName);
}

export function* validateIngress(ingress: Ingress, tolerances: Tolerances): Findings {
  const { rules = [], tls = [], defaultBackend, ingressClassName } = ingress.spec;
  const path = fieldPath('spec');
  if (rules.length === 0 && !defaultBackend) {
    yield fieldErrors.invalid(path, null, 'either `defaultBackend` or `rules` must be specified');
  }
  if (defaultBackend) yield* validateBackend(defaultBackend, path.child('defaultBackend'));
  for (const [i, rule] of rules.entries()) yield* validateRule(rule, path.child('rules').index(i), tolerances);
  for (const [i, item] of tls.entries()) yield* validateTls(item, path.child('tls').index(i), tolerances);
  yield* mustFitIfGiven(dnsSubdomainErrors, path.child('ingressClassName'), ingressClassName);
}

/** The annotation is the older way to name the class. */
export function* validateClassAnnotation({ metadata, spec }: Ingress): Findings {
  const annotated = metadata.annotations?.[classAnnotation];
  const name = spec.ingressClassName;
  if (annotated === undefined || name === undefined || annotated === name) return;
  const message = 'must match `ingressClassName` when both are specified';
  yield fieldErrors.invalid(fieldPath('annotations', classAnnotation), annotated, message);
}

function* validatePath({ path: text = '', pathType, backend }: HTTPIngressPath, path: FieldPath): Findings {
  if (!pathType) {
    yield fieldErrors.required(path.child('pathType'), 'pathType must be specified');
    return;
  }
  const textPath = path.child('path');
  const isPlain = pathType === 'Exact' || pathType === 'Prefix';
  const isAbsolute = text.startsWith('/') || (text === '' && !isPlain);
  if (types.includes(pathType) && !isAbsolute) yield fieldErrors.invalid(textPath, text, 'must be an absolute path');
  if (isPlain) {
    for (const part of ambiguousParts) {
      if (text.includes(part)) yield fieldErrors.invalid(textPath, text, `must not contain '${part}'`);
    }
    for (const end of ambiguousEnds) {
      if (text.endsWith(end)) yield fieldErrors.invalid(textPath, text, `cannot end with '${end}'`);
    }
  }
  yield* mustBeOneOfIfSet(path.child('pathType'), pathType, types);
  yield* validateBackend(backend, path.child('backend'));
}

/** Checks the paths of a rule. A rule without `http` sends all requests to the default backend. */
function* validatePaths({ http }: IngressRule, path: FieldPath): Findings {
  if (!http) return;
  const pathsPath = path.child('http', 'paths');
  const paths = http.paths ?? [];
  if (paths.length === 0) yield fieldErrors.required(pathsPath);
  for (const [i, item] of paths.entries()) yield* validatePath(item, pathsPath.index(i));
}

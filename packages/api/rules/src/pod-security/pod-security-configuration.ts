import {
  aggregateFieldErrors,
  dnsLabelErrors,
  dnsSubdomainErrors,
  type FieldError,
  fieldErrors,
  fieldPath,
} from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import {
  levelRule,
  parseLevel,
  parseVersion,
  privilegedPolicy,
  type SecurityPolicy,
  securityModes,
  versionRule,
} from './security-policy.ts';

/** The policy of namespaces without labels, and requests that no policy applies to. */
export interface PodSecurityConfiguration {
  readonly defaults: SecurityPolicy;
  readonly exemptions: {
    readonly usernames: readonly string[];
    readonly namespaces: readonly string[];
    readonly runtimeClasses: readonly string[];
  };
}

export const defaultPodSecurity: PodSecurityConfiguration = {
  defaults: privilegedPolicy,
  exemptions: { usernames: [], namespaces: [], runtimeClasses: [] },
};

/** The form of upstream's file. */
interface ConfigurationFile {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly defaults?: Readonly<Record<string, string>>;
  readonly exemptions?: Readonly<Record<string, readonly string[]>>;
}

const apiVersions = ['v1', 'v1beta1', 'v1alpha1'].map((version) => `pod-security.admission.config.k8s.io/${version}`);
const exemptionRules: Readonly<Record<string, (name: string) => readonly string[]>> = {
  usernames: (name) => (name === '' ? ['username must not be empty'] : []),
  namespaces: dnsLabelErrors,
  runtimeClasses: dnsSubdomainErrors,
};

/**
 * Reads a PodSecurityConfiguration, which upstream's API server takes from its admission configuration file. Throws an
 * error that names all invalid fields.
 * https://kubernetes.io/docs/tasks/configure-pod-container/enforce-standards-admission-controller/
 */
export function parsePodSecurityConfiguration(value: unknown): PodSecurityConfiguration {
  const { apiVersion = '', kind, defaults = {}, exemptions = {} } = (value ?? {}) as ConfigurationFile;
  if (kind !== 'PodSecurityConfiguration' || !apiVersions.includes(apiVersion)) {
    throw new Error(`expected a PodSecurityConfiguration of ${apiVersions[0]}, got ${kind} of ${apiVersion}`);
  }
  const errors: FieldError[] = [
    ...unknownFields('defaults', defaults, [...securityModes, ...securityModes.map((mode) => `${mode}-version`)]),
    ...unknownFields('exemptions', exemptions, Object.keys(exemptionRules)),
  ];
  const read = <T>(field: string, fallback: string, parse: (text: string) => T | undefined, rule: string): T => {
    const text = defaults[field] || fallback;
    const parsed = parse(text);
    if (parsed === undefined) errors.push(fieldErrors.invalid(fieldPath('defaults', field), text, rule));
    return parsed as T;
  };
  const modeOf = (mode: (typeof securityModes)[number]) => ({
    level: read(mode, 'privileged', parseLevel, levelRule),
    version: read(`${mode}-version`, 'latest', parseVersion, versionRule),
  });
  const policy = { enforce: modeOf('enforce'), warn: modeOf('warn'), audit: modeOf('audit') };
  const { namespaces = [], runtimeClasses = [], usernames = [] } = exemptions;
  const exempt = { namespaces, runtimeClasses, usernames };
  errors.push(...Object.entries(exempt).flatMap(([field, names]) => exemptionErrors(field, names)));
  if (errors.length > 0) throw new Error(`invalid PodSecurityConfiguration: ${aggregateFieldErrors(errors)}`);
  return { defaults: policy, exemptions: exempt };
}

function unknownFields(parent: string, given: object, known: readonly string[]): readonly FieldError[] {
  const unknown = Object.keys(given).filter((field) => !known.includes(field));
  return unknown.map((field) => fieldErrors.forbidden(fieldPath(parent, field), 'unknown field'));
}

function exemptionErrors(field: string, names: readonly string[]): readonly FieldError[] {
  return names.flatMap((name, index) => {
    const path = fieldPath('exemptions', field).index(index);
    const problems = getOwn(exemptionRules, field)?.(name) ?? [];
    if (problems.length > 0) return [fieldErrors.invalid(path, name, problems.join(', '))];
    return names.indexOf(name) < index ? [fieldErrors.duplicate(path, name)] : [];
  });
}

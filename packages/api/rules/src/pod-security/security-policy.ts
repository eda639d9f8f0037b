import { type FieldError, fieldErrors, fieldPath } from '@trireme/api-machinery';

const levels = ['privileged', 'baseline', 'restricted'] as const;

/** From the least to the most strict. */
export type SecurityLevel = (typeof levels)[number];

/** The minor version of Kubernetes whose rules apply: 25 for v1.25. */
export type PolicyVersion = number | 'latest';

export interface LevelVersion {
  readonly level: SecurityLevel;
  readonly version: PolicyVersion;
}

/** The standards that pods of a namespace must meet, and those that lead to an audit annotation or a warning. */
export interface SecurityPolicy {
  readonly enforce: LevelVersion;
  readonly audit: LevelVersion;
  readonly warn: LevelVersion;
}

export const securityModes = ['enforce', 'audit', 'warn'] as const;
export type SecurityMode = (typeof securityModes)[number];

/** Prefix of the labels of namespaces and of the annotations of audit events. */
export const podSecurityPrefix = 'pod-security.kubernetes.io/';

const privileged: LevelVersion = { level: 'privileged', version: 'latest' };
export const privilegedPolicy: SecurityPolicy = { enforce: privileged, audit: privileged, warn: privileged };

/** `restricted:v1.25` */
export function levelVersionText({ level, version }: LevelVersion): string {
  return `${level}:${version === 'latest' ? version : `v1.${version}`}`;
}

/** Negative if `a` is less strict than `b`, 0 if they are equal. */
export function compareLevels(a: SecurityLevel, b: SecurityLevel): number {
  return levels.indexOf(a) - levels.indexOf(b);
}

export function parseLevel(text: string): SecurityLevel | undefined {
  return levels.find((level) => level === text);
}

export function parseVersion(text: string): PolicyVersion | undefined {
  if (text === 'latest') return text;
  const minor = /^v1\.(0|[1-9]\d*)$/.exec(text)?.[1];
  return minor === undefined ? undefined : Number(minor);
}

export const levelRule = `must be one of ${levels.join(', ')}`;
export const versionRule = 'must be "latest" or "v1.x"';

export interface LabelledPolicy {
  readonly policy: SecurityPolicy;
  readonly errors: readonly FieldError[];
}

/**
 * The policy of a namespace with these labels. An invalid label leads to an error, and to the level `restricted` for
 * `enforce` but `privileged` for the other modes. Without a level of its own, `warn` is at least as strict as `enforce`.
 */
export function policyOfLabels(
  labels: Readonly<Record<string, string>> | undefined,
  defaults: SecurityPolicy,
): LabelledPolicy {
  if (!labels) return { policy: defaults, errors: [] };
  const errors: FieldError[] = [];
  const read = <T>(name: string, parse: (text: string) => T | undefined, rule: string, invalid: T): T | undefined => {
    const label = podSecurityPrefix + name;
    const text = labels[label];
    if (text === undefined) return undefined;
    const value = parse(text);
    if (value === undefined) errors.push(fieldErrors.invalid(fieldPath('metadata', 'labels').key(label), text, rule));
    return value ?? invalid;
  };
  const modeOf = (mode: SecurityMode): LevelVersion => ({
    level: read(mode, parseLevel, levelRule, mode === 'enforce' ? 'restricted' : 'privileged') ?? defaults[mode].level,
    version: read<PolicyVersion>(`${mode}-version`, parseVersion, versionRule, 'latest') ?? defaults[mode].version,
  });
  const policy = { enforce: modeOf('enforce'), audit: modeOf('audit'), warn: modeOf('warn') };
  return { policy: withStricterWarning(policy, labels), errors };
}

function withStricterWarning(policy: SecurityPolicy, labels: Readonly<Record<string, string>>): SecurityPolicy {
  const { enforce, warn } = policy;
  const isChosen = parseLevel(labels[`${podSecurityPrefix}enforce`] ?? '') !== undefined;
  const hasOwnLevel = labels[`${podSecurityPrefix}warn`] !== undefined;
  if (hasOwnLevel || !isChosen || compareLevels(enforce.level, warn.level) <= 0) return policy;
  const hasOwnVersion = labels[`${podSecurityPrefix}warn-version`] !== undefined;
  return { ...policy, warn: { level: enforce.level, version: hasOwnVersion ? warn.version : enforce.version } };
}

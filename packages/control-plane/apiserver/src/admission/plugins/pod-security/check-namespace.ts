import { statusErrors } from '@trireme/api-machinery';
import {
  compareLevels,
  existingPodWarnings,
  type LevelVersion,
  levelVersionText,
  type PodSecurityConfiguration,
  podSecurityPrefix,
  policyOfLabels,
  type SecurityPolicy,
  securityModes,
} from '@trireme/rules/pod-security';
import { pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { objectKey } from '../../../store/keys.ts';
import type { ObjectStore } from '../../../store/object-store.ts';
import type { AdmissionRequest } from '../../admission.ts';

/** Refuses invalid labels, and warns about pods of the namespace that would violate a stricter level. */
export function checkNamespace(
  store: ObjectStore,
  { defaults, exemptions }: PodSecurityConfiguration,
  { kind, name, object, old, warnings }: AdmissionRequest,
): void {
  const labels = object?.metadata.labels;
  const { policy, errors } = policyOfLabels(labels, defaults);
  const before = old && policyOfLabels(old.metadata.labels, defaults);
  const isNewProblem = !before || JSON.stringify(errors) !== JSON.stringify(before.errors);
  if (errors.length > 0 && isNewProblem) throw statusErrors.invalid(kind.ref, name, errors);
  if (before && !isStricter(policy.enforce, before.policy.enforce)) return;
  if (exemptions.namespaces.includes(name)) {
    const ignored = ignoredPolicyText(policy, defaults, labels ?? {});
    if (ignored !== undefined) {
      warnings.push(`namespace "${name}" is exempt from Pod Security, and the policy (${ignored}) will be ignored`);
    }
    return;
  }
  if (!before) return;
  const stored = store.feed.cache(pods).list(objectKey(pods, name, ''));
  const existing = stored.map((one) => one.object as Pod);
  const checked = existing.filter(({ spec }) => !exemptions.runtimeClasses.includes(spec.runtimeClassName ?? ''));
  warnings.push(...existingPodWarnings(name, policy.enforce, checked));
}

function isStricter(next: LevelVersion, before: LevelVersion): boolean {
  if (next.level === 'privileged') return false;
  return next.version !== before.version || compareLevels(next.level, before.level) > 0;
}

/** The modes that the labels set to more than `privileged`. Undefined if the labels change no policy. */
function ignoredPolicyText(
  policy: SecurityPolicy,
  defaults: SecurityPolicy,
  labels: Readonly<Record<string, string>>,
): string | undefined {
  const strict = securityModes.filter((mode) => policy[mode].level !== 'privileged');
  const isDefault = securityModes.every((mode) => {
    const [one, other] = [policy[mode], defaults[mode]];
    return one.level === other.level && (one.level === 'privileged' || one.version === other.version);
  });
  if (strict.length === 0 || isDefault) return undefined;
  const isLabelled = (mode: string): boolean =>
    labels[podSecurityPrefix + mode] !== undefined || labels[`${podSecurityPrefix}${mode}-version`] !== undefined;
  return strict
    .filter(isLabelled)
    .map((mode) => `${mode}=${levelVersionText(policy[mode])}`)
    .join(', ');
}

/**
 * The Pod Security Standards: which pods a namespace accepts at the levels `baseline` and `restricted`, by the rules of
 * each Kubernetes version. Pure functions, with upstream's messages.
 *
 * @example
 * import { violationsOf, violationsText } from '@trireme/rules/pod-security';
 *
 * violationsText(violationsOf({ level: 'baseline', version: 'latest' }, pod));
 * // 'host namespaces (hostNetwork=true), hostPort (container "web" uses hostPort 80)'
 */
export { existingPodWarnings } from './existing-pods.ts';
export type { CheckedPod } from './pod-check.ts';
export {
  defaultPodSecurity,
  type PodSecurityConfiguration,
  parsePodSecurityConfiguration,
} from './pod-security-configuration.ts';
export {
  compareLevels,
  type LabelledPolicy,
  type LevelVersion,
  levelVersionText,
  podSecurityPrefix,
  policyOfLabels,
  type SecurityPolicy,
  securityModes,
} from './security-policy.ts';
export { violationsOf, violationsText } from './standards.ts';

import type { Rule } from '../rule.ts';
import { apiServerRules } from './api-server-rules.ts';
import { controlPlaneRules } from './control-plane-rules.ts';
import { fileRules } from './file-rules.ts';
import { kubeletRules } from './kubelet-rules.ts';
import { policyRules } from './policy-rules.ts';
import { rightsRules } from './rights-rules.ts';

/** All checks of the CIS Kubernetes Benchmark 1.11, in its order. */
export const rules: readonly Rule[] = [
  ...fileRules,
  ...apiServerRules,
  ...controlPlaneRules,
  ...kubeletRules,
  ...rightsRules,
  ...policyRules,
].sort((a, b) => a.id.localeCompare(b.id, 'en', { numeric: true }));

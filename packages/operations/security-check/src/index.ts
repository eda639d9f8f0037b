/**
 * Measures a running cluster, and judges the facts by the CIS Kubernetes Benchmark.
 */

export { gatherFacts } from './facts/gather-facts.ts';
export type { ClusterObjects, FileRole, MemberFacts, NodeFacts, SecurityFacts } from './facts/security-facts.ts';
export { countResults, renderReport } from './render-report.ts';
export { defaultPolicy } from './rules/holders-of.ts';
export { rules } from './rules/index.ts';

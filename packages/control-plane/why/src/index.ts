/**
 * Explains the state of an object: the chain of causes down to the first one, and the next step. `explain` is pure. It yields the
 * reads that it needs, so it sees only the part of the cluster that its caller may see. `@trireme/why/host` answers them from any
 * Kubernetes API.
 *
 * @example
 * import { firstCauses, formatExplanation } from '@trireme/why';
 * import { askWhy } from '@trireme/why/host';
 *
 * const explanation = await askWhy({ transport, time }, { kind: 'deploy', name: 'web', namespace: 'shop' });
 * console.log(formatExplanation(explanation));
 * console.log(firstCauses(explanation).map(({ reason }) => reason)); // ['NotFound']
 */

/** @public The example uses it. */
export { explain } from './explain.ts';
export { type Explanation, type Finding, firstCauses } from './finding.ts';
export { formatExplanation } from './format-explanation.ts';
export { formatProblems } from './format-problems.ts';

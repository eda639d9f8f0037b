import { removeCondition, setCondition } from '@trireme/api-machinery';
import type { Condition } from '@trireme/schema/types/meta/v1';
import type { Finding } from '../finding.ts';

/** Sets conditions of one object, and removes those without a finding. Conditions of other types stay. */
export function withFindings(
  before: readonly Condition[] | undefined,
  findings: readonly (readonly [type: string, finding: Finding | undefined])[],
  generation: number | undefined,
  nowIso: string,
): readonly Condition[] {
  return findings.reduce<readonly Condition[]>((all, [type, finding]) => {
    if (!finding) return removeCondition(all, type) ?? [];
    const { ok, reason, message } = finding;
    const observed = generation !== undefined && { observedGeneration: generation };
    const condition = { type, status: ok ? 'True' : 'False', reason, message, lastTransitionTime: nowIso, ...observed };
    return setCondition<Condition>(all, condition, nowIso);
  }, before ?? []);
}

import { compareQuantities, tryParseQuantity, zeroQuantity } from '@trireme/api-machinery';
import type { ResourceQuota } from '@trireme/schema/types/core/v1';
import { type Finding, ok, waiting } from '../finding.ts';
import { pause, type Reading } from '../reads.ts';
import { kubectlOn } from '../wording.ts';

export function* explainQuota(quota: ResourceQuota): Reading<Finding> {
  yield* pause();
  const { hard = {}, used = {} } = quota.status ?? {};
  const amount = (text = '0') => tryParseQuantity(text) ?? zeroQuantity;
  // A limit of 0 forbids a resource on purpose.
  const spent = Object.entries(hard).filter(
    ([name, limit]) =>
      compareQuantities(amount(used[name]), zeroQuantity) > 0 &&
      compareQuantities(amount(used[name]), amount(limit)) >= 0,
  );
  const lines = (entries: typeof spent) => entries.map(([name, limit]) => `${name}: ${used[name] ?? 0} of ${limit}`);
  if (spent.length === 0) return ok(quota, 'WithinQuota', 'is not used up', { details: lines(Object.entries(hard)) });
  return waiting(quota, 'QuotaUsedUp', 'is used up, so it refuses further objects, also those of a rollout', {
    details: lines(spent),
    next: 'Raise the quota, or use less in this namespace.',
    command: kubectlOn(quota, 'edit'),
  });
}

/**
 * How the objects of a namespace use up its ResourceQuotas. Pure functions with upstream's rules and messages: the API
 * server charges each write with them, and a controller counts whole namespaces.
 *
 * @example
 * import { chargeQuota, meterOf } from '@trireme/rules/quota';
 *
 * const meter = meterOf({ group: '', resource: 'pods' });
 * chargeQuota(quota, { meter, object: pod, old: undefined, isStatus: false, nowMs });
 * // { type: 'exceeded', message: 'exceeded quota: team, requested: pods=1, used: pods=10, limited: pods=10' }
 */
export { type CountedWrite, chargeQuota, countsObject, quotaProblem } from './charge-quota.ts';
export { type LimitedResource, parseLimitedResources, type UncoveredUse, uncoveredUse } from './limited-resources.ts';
export { measureUsage } from './measure-usage.ts';
export type { RelatedObjects } from './meter.ts';
export { meterOf } from './meters.ts';

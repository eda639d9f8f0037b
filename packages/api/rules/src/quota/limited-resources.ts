import { type GroupResource, subtractResources } from '@trireme/api-machinery';
import type { ResourceQuota } from '@trireme/schema/types/core/v1';
import { type CountedWrite, countsObject, measuredNames } from './charge-quota.ts';
import { scopesOf } from './measure-usage.ts';
import type { ScopeSelector } from './meter.ts';

/** Resources of which a namespace may use nothing unless a quota covers them. */
export interface LimitedResource {
  readonly apiGroup?: string | undefined;
  readonly resource: string;
  /** Parts of the names that quotas have for the resources. */
  readonly matchContains?: readonly string[] | undefined;
  readonly matchScopes?: readonly ScopeSelector[] | undefined;
}

interface ConfigurationFile {
  readonly kind?: string;
  readonly limitedResources?: readonly LimitedResource[];
}

/**
 * Reads the `limitedResources` of upstream's ResourceQuotaConfiguration.
 * https://kubernetes.io/docs/concepts/policy/resource-quotas/#limit-priority-class-consumption-by-default
 */
export function parseLimitedResources(configuration: unknown): readonly LimitedResource[] {
  if (configuration === undefined) return [];
  const { kind, limitedResources = [] } = (configuration ?? {}) as ConfigurationFile;
  if (kind !== 'ResourceQuotaConfiguration') throw new Error(`expected a ResourceQuotaConfiguration, got ${kind}`);
  const nameless = limitedResources.findIndex(({ resource }) => !resource);
  if (nameless >= 0)
    throw new Error(`invalid ResourceQuotaConfiguration: limitedResources[${nameless}].resource: Required value`);
  return limitedResources;
}

/** What a write uses although it is limited and no quota covers it. */
export interface UncoveredUse {
  readonly message: string;
  /** Upstream refuses resources with 403, but scopes with 500. */
  readonly code: 403 | 500;
}

/** Undefined if quotas cover everything that is limited. */
export function uncoveredUse(
  limited: readonly LimitedResource[],
  ref: GroupResource,
  quotas: readonly ResourceQuota[],
  { meter, object, old, nowMs }: CountedWrite,
): UncoveredUse | undefined {
  if (limited.length === 0) return undefined;
  const usage = meter.usageOf(object, nowMs);
  const added = subtractResources(usage, old ? meter.usageOf(old, nowMs) : new Map());
  if (![...added.values()].some(({ nanos }) => nanos > 0n)) return undefined;
  const parts = limited
    .filter(({ apiGroup = '', resource }) => apiGroup === ref.group && resource === ref.resource)
    .flatMap(({ matchContains = [] }) => matchContains);
  const used = [...usage].filter(([name, { nanos }]) => nanos > 0n && parts.some((part) => name.includes(part)));
  const covered = quotas
    .filter((quota) => countsObject(quota, meter, object))
    .flatMap((quota) => measuredNames(quota, meter));
  const names = used.map(([name]) => name).filter((name) => !covered.includes(name));
  if (names.length > 0) return { code: 403, message: `insufficient quota to consume: ${names.sort().join(',')}` };
  const isIn = (selector: ScopeSelector): boolean => meter.isInScope?.(object, selector) ?? false;
  const coveredScopes = quotas.flatMap(scopesOf).filter(isIn);
  const scopes = limited
    .flatMap(({ matchScopes = [] }) => matchScopes)
    .filter((selector) => isIn(selector) && !coveredScopes.some(({ scopeName }) => scopeName === selector.scopeName));
  if (scopes.length === 0) return undefined;
  const texts = scopes.map(
    ({ scopeName, operator, values = [] }) => `{${scopeName} ${operator} [${values.join(' ')}]}`,
  );
  return { code: 500, message: `insufficient quota to match these scopes: [${texts.join(' ')}]` };
}

import { type FieldPath, fieldErrors, fieldImmutableMessage, fieldPath } from '@trireme/api-machinery';
import type { ResourceQuota } from '@trireme/schema/types/core/v1';
import type { Findings } from '../../field-rules.ts';
import { validateAmount, validateResourceName } from '../../pod-template/validate-resources.ts';
import { isQuotaResource } from './resources.ts';
import { validateScopeSelector, validateScopes } from './validate-scopes.ts';

function* validateAmounts(amounts: Readonly<Record<string, string>> | undefined, path: FieldPath): Findings {
  for (const [name, amount] of Object.entries(amounts ?? {})) {
    const place = path.key(name);
    yield* validateResourceName(name, place);
    if (!name.includes('/') && !isQuotaResource(name)) {
      yield fieldErrors.invalid(place, name, 'must be a standard resource for quota');
    }
    yield* validateAmount(name, amount, place);
  }
}

export function* validateResourceQuota({ spec }: ResourceQuota): Findings {
  const path = fieldPath('spec');
  yield* validateAmounts(spec.hard, path.child('hard'));
  yield* validateScopes(spec, path.child('scopes'));
  yield* validateScopeSelector(spec, path.child('scopeSelector', 'matchExpressions'));
}

export function* validateScopesKept({ spec }: ResourceQuota, old: ResourceQuota): Findings {
  const [next, before] = [new Set(spec.scopes), new Set(old.spec.scopes)];
  if (next.size === before.size && [...next].every((scope) => before.has(scope))) return;
  yield fieldErrors.invalid(fieldPath('spec', 'scopes'), spec.scopes ?? null, fieldImmutableMessage);
}

export function* validateQuotaStatus({ status }: ResourceQuota): Findings {
  yield* validateAmounts(status?.hard, fieldPath('status', 'hard'));
  yield* validateAmounts(status?.used, fieldPath('status', 'used'));
}

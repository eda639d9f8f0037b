import { statusErrors } from '@trireme/api-machinery';
import type { ApiCatalogue } from '../../catalogue/api-catalogue.ts';
import type { ObjectStore } from '../../store/object-store.ts';
import type { AdmissionRequest } from '../admission.ts';
import type { Evaluate } from '../policies/evaluator.ts';
import { evaluateConditions } from '../policies/match-conditions.ts';
import { requestData } from '../policies/request-data.ts';
import type { HookCall } from './call-hook.ts';
import { matchRules } from './match-rules.ts';
import { matchSelectors } from './match-selectors.ts';
import type { HookType, WebhookMetrics } from './webhook-metrics.ts';
import type { Hook } from './webhook-table.ts';

export interface MatchDeps {
  readonly catalogue: Pick<ApiCatalogue, 'kinds'>;
  readonly store: ObjectStore;
}

export type FindDeps = MatchDeps & { readonly evaluate: Evaluate; readonly metrics: WebhookMetrics };

/** Returns how to call the webhook for this request. Undefined if the webhook does not match. */
export async function findCall(
  deps: FindDeps,
  type: HookType,
  hook: Hook,
  request: AdmissionRequest,
): Promise<HookCall | undefined> {
  const { name, rules = [], matchPolicy, failurePolicy } = hook.webhook;
  const seenAs = matchRules({ rules, matchPolicy }, request, deps.catalogue.kinds);
  if (!seenAs || !(await matchSelectors(hook.selectors, request, deps.store))) return undefined;
  const call = { hook, seenAs, type };
  if (hook.conditions.length === 0) return call;
  const data = await requestData(deps.store, request, seenAs);
  const result = await evaluateConditions(deps.evaluate, hook.conditions, data);
  if (result.type === 'matches') return call;
  if (result.type === 'excluded') deps.metrics.excluded(name, type, request.operation);
  else if (failurePolicy !== 'Ignore') {
    throw statusErrors.forbidden(request.kind.ref, request.name, result.error);
  }
  return undefined;
}

const configurationKinds: ReadonlySet<string> = new Set([
  'mutatingwebhookconfigurations',
  'validatingwebhookconfigurations',
  'mutatingadmissionpolicies',
  'mutatingadmissionpolicybindings',
  'validatingadmissionpolicies',
  'validatingadmissionpolicybindings',
]);

/** Webhooks and policies do not see their own configuration, so a faulty one can always be removed. */
export function isExempt({ kind }: AdmissionRequest): boolean {
  return kind.ref.group === 'admissionregistration.k8s.io' && configurationKinds.has(kind.ref.resource);
}

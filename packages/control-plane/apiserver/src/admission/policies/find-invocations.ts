import { messageOf } from '@trireme/base';
import type { Kind } from '@trireme/kinds';
import type { ApiObject } from '@trireme/schema';
import type { AdmissionRequest } from '../admission.ts';
import type { MatchDeps } from '../webhooks/find-calls.ts';
import { isNamespace } from '../webhooks/match-selectors.ts';
import type { Evaluate } from './evaluator.ts';
import { ConfigurationError, findParams, paramKindOf } from './find-params.ts';
import { matchResources } from './match-resources.ts';
import type { AnyBinding, AnyPolicy, PolicyBinding, PolicyEntry } from './policy-table.ts';
import { type RequestData, requestData } from './request-data.ts';

export type PolicyDeps = MatchDeps & { readonly evaluate: Evaluate };

/** One evaluation of a policy: for a binding and one of its parameter objects. */
export interface Invocation<B extends AnyBinding> {
  readonly binding: PolicyBinding<B>;
  readonly param: ApiObject | null;
  /** The kind in which expressions see the object. */
  readonly seenAs: Kind;
  readonly data: RequestData;
}

export interface Invocations<B extends AnyBinding> {
  readonly invocations: readonly Invocation<B>[];
  /** Errors of the configuration that refuse the request. `binding` is absent if the policy itself is wrong. */
  readonly problems: readonly { readonly binding: string | undefined; readonly message: string }[];
}

/** Finds out how often, and with which parameters, a policy applies to a request. */
export async function findInvocations<B extends AnyBinding>(
  deps: PolicyDeps,
  { policy, match, bindings }: PolicyEntry<AnyPolicy, B, unknown>,
  request: AdmissionRequest,
): Promise<Invocations<B>> {
  const { paramKind, failurePolicy } = policy.spec;
  const invocations: Invocation<B>[] = [];
  const problems: Invocations<B>['problems'][number][] = [];
  const report = (error: unknown, binding?: string): void => {
    if (!(error instanceof ConfigurationError)) throw error;
    if (failurePolicy === 'Ignore') return;
    problems.push({ binding, message: `failed to configure ${binding ? 'binding' : 'policy'}: ${messageOf(error)}` });
  };
  const seenAs = await matchResources(deps, match, request);
  if (!seenAs) return { invocations, problems };
  let kindOfParams: Kind | undefined;
  try {
    kindOfParams = paramKind && paramKindOf(deps, paramKind);
  } catch (error) {
    report(error);
    return { invocations, problems };
  }
  let data: RequestData | undefined;
  for (const binding of bindings) {
    if (binding.match && !(await matchResources(deps, binding.match, request))) continue;
    try {
      const namespace = isNamespace(request) ? request.name : request.namespace;
      for (const param of await findParams(deps, kindOfParams, binding.binding.spec.paramRef, namespace)) {
        data ??= await requestData(deps.store, request, seenAs);
        invocations.push({ binding, param, seenAs, data: { ...data, params: param } });
      }
    } catch (error) {
      report(error, binding.name);
    }
  }
  return { invocations, problems };
}

import { StatusError, semanticEqual, statusErrors } from '@trireme/api-machinery';
import { messageOf } from '@trireme/base';
import type { Kind } from '@trireme/kinds';
import type { ApiObject, TypeTable } from '@trireme/schema';
import { mutatingadmissionpolicies, mutatingadmissionpolicybindings } from '@trireme/schema/resources';
import type {
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicyBinding,
} from '@trireme/schema/types/admissionregistration/v1';
import type { AdmissionPlugin, AdmissionRequest, ObjectRequest } from '../admission.ts';
import { editableView } from '../webhooks/editable-view.ts';
import { isExempt } from '../webhooks/find-calls.ts';
import { reinvocationOf } from '../webhooks/reinvocation.ts';
import { applyMutation, MutationError } from './apply-mutation.ts';
import { BudgetExceeded } from './evaluator.ts';
import { findInvocations, type Invocation, type PolicyDeps } from './find-invocations.ts';
import { evaluateConditions } from './match-conditions.ts';
import { compileMutating, type MutatingExpressions } from './mutating-expressions.ts';
import { createPolicyTable, type PolicyEntry } from './policy-table.ts';
import type { RequestData } from './request-data.ts';

const name = 'MutatingAdmissionPolicy';

type Entry = PolicyEntry<MutatingAdmissionPolicy, MutatingAdmissionPolicyBinding, MutatingExpressions>;
type MutatingDeps = PolicyDeps & { readonly types: TypeTable };

/** Changes objects by MutatingAdmissionPolicies. Each sees the changes of those before it. */
export function mutatingPolicies(deps: MutatingDeps): AdmissionPlugin {
  const refs = { policies: mutatingadmissionpolicies, bindings: mutatingadmissionpolicybindings };
  const table = createPolicyTable<MutatingAdmissionPolicy, MutatingAdmissionPolicyBinding, MutatingExpressions>(
    deps.store.feed,
    refs,
    compileMutating,
  );
  return {
    name,
    handles: (request) => table.entriesOf(request.kind.ref.resource).length > 0 && !isExempt(request),
    async mutate(request, run) {
      const reinvocation = reinvocationOf(name, run, request.object);
      const errors: string[] = [];
      let { object } = request;
      for (const entry of table.entriesOf(request.kind.ref.resource)) {
        const { spec } = entry.policy;
        const { invocations, problems } = await findInvocations(deps, entry, { ...request, object });
        errors.push(...problems.map(({ binding, message }) => denialText(entry.name, binding, message)));
        for (const invocation of invocations) {
          const { binding, param } = invocation;
          const id = [entry.name, binding.name, param?.metadata.namespace, param?.metadata.name].join('/');
          if (!reinvocation.mayCall(id)) continue;
          const changed = await mutate(deps, entry, invocation, { ...request, object });
          if (spec.failurePolicy !== 'Ignore') {
            errors.push(...changed.errors.map((error) => denialText(entry.name, binding.name, error)));
          }
          if (!semanticEqual(changed.object, object)) reinvocation.changed();
          if (spec.reinvocationPolicy === 'IfNeeded') reinvocation.called(id);
          ({ object } = changed);
        }
      }
      if (errors.length > 0) throw refusal(request, errors);
      reinvocation.ended(object);
      return object;
    },
  };
}

/** Carries out all mutations of a policy in their order. One that fails changes nothing. */
async function mutate(
  deps: MutatingDeps,
  { compiled }: Entry,
  { seenAs, data }: Invocation<MutatingAdmissionPolicyBinding>,
  request: ObjectRequest,
): Promise<{ readonly object: ApiObject; readonly errors: readonly string[] }> {
  const { kind, object, restore } = await editableView(deps.types, request, seenAs);
  const result = await mutated(deps, compiled, kind, { ...data, object });
  return {
    object: result.object === object ? request.object : await restore(result.object),
    errors: result.errors,
  };
}

async function mutated(
  deps: MutatingDeps,
  compiled: MutatingExpressions,
  seenAs: Kind,
  data: RequestData & { readonly object: ApiObject },
): Promise<{ readonly object: ApiObject; readonly errors: readonly string[] }> {
  let { object } = data;
  const conditions = await evaluateConditions(deps.evaluate, compiled.conditions, data, compiled.variables);
  if (conditions.type === 'excluded') return { object, errors: [] };
  if (conditions.type === 'failed') return { object, errors: [conditions.error] };
  const errors: string[] = [];
  for (const mutation of compiled.mutations) {
    try {
      object = await applyMutation(deps, seenAs, compiled, mutation, { ...data, object });
    } catch (error) {
      if (!(error instanceof MutationError || error instanceof BudgetExceeded)) throw error;
      errors.push(messageOf(error));
    }
  }
  return { object, errors };
}

function denialText(policy: string, binding: string | undefined, message: string): string {
  const by = binding === undefined ? `"${policy}"` : `'${policy}' with binding '${binding}'`;
  return `policy ${by} denied request: ${message}`;
}

function refusal({ kind, name: objectName }: AdmissionRequest, messages: readonly string[]): StatusError {
  const { status } = statusErrors.forbidden(kind.ref, objectName, '');
  const causes = messages.map((message) => ({ message }));
  return new StatusError({
    ...status,
    message: messages[0] ?? '',
    reason: 'Invalid',
    details: { ...status.details, causes },
  });
}

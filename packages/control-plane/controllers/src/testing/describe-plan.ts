import { formatJson } from '@trireme/schema';
import type { Action, Plan } from '../controller.ts';

/** One line for each action, with its type and target. A test that needs an object's content reads it from the plan. */
export function describePlan(plan: Plan): readonly string[] {
  return plan.actions.map(describe);
}

function describe(action: Action): string {
  switch (action.type) {
    case 'event':
      return `event ${action.eventType} ${action.reason}: ${action.message}`;
    case 'call':
      return 'call';
    case 'call-cloud':
      return `call-cloud ${action.hook}`;
    case 'ask':
      return `ask ${action.requests.map(({ path }) => path).join(', ')}`;
    case 'finalize-namespace':
      return `finalize-namespace ${action.object.metadata.name}`;
    case 'delete-collection':
      return `delete-collection ${action.ref.resource} ${action.namespace}`;
    case 'create':
    case 'update':
    case 'update-status': {
      const { name, generateName } = action.object.metadata;
      return `${action.type} ${action.ref.resource} ${name || `${generateName}*`}${replicas(action)}`;
    }
    case 'create-subresource':
      return `create ${action.ref.resource}/${action.subresource} ${action.target.name}`;
    case 'patch':
      return `patch ${action.ref.resource} ${action.target.name} ${formatJson(action.patch)}`;
    case 'delete':
      return `delete ${action.ref.resource} ${action.target.name}`;
  }
}

function replicas(action: Extract<Action, { readonly object: unknown }>): string {
  const { spec } = action.object as { readonly spec?: { readonly replicas?: number } };
  return spec?.replicas === undefined || action.type === 'update-status' ? '' : ` replicas=${spec.replicas}`;
}

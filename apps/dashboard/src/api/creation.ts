import type { ApiObject } from '@trireme/schema';
import type { Step } from '../model/creation.ts';
import { create, patch, pathOf } from '../model/operations.ts';
import { asRequestError, read, write } from './request.ts';
import { pause } from './stream.ts';

export interface Planned extends Step {
  /** 'untried': a creation that needs an earlier one. */
  readonly action: 'create' | 'untried' | 'keep' | 'update';
  readonly before?: ApiObject | undefined;
  readonly after?: ApiObject;
}

const hasStatus = (error: unknown, ...codes: readonly number[]): boolean => codes.includes(asRequestError(error).code);

/** Sets the given fields and leaves the others. Custom resources know only the plain merge. */
function update({ kind, object }: Step, isDryRun: boolean): Promise<ApiObject> {
  const send = (type: string) =>
    write<ApiObject>(patch(type, `${pathOf(kind, object)}?fieldValidation=Strict`, object), isDryRun);
  return send('strategic-merge').catch((error: unknown) =>
    hasStatus(error, 415) ? send('merge') : Promise.reject(error),
  );
}

async function tryStep(step: Step, updates: boolean): Promise<Planned> {
  const { kind, object } = step;
  // A second creation can fail for a quota or a port before the server sees that the name is taken.
  const before = object.metadata.name
    ? await read<ApiObject>(pathOf(kind, object)).catch((error: unknown) =>
        hasStatus(error, 403, 404) ? undefined : Promise.reject(error),
      )
    : undefined;
  if (before)
    return updates
      ? { ...step, action: 'update', before, after: await update(step, true) }
      : { ...step, action: 'keep' };
  await write(create(kind, object), true);
  return { ...step, action: 'create' };
}

/** Finds out by dry runs what each step would do. With `updates`, objects that exist are changed. */
export async function planSteps(steps: readonly Step[], updates: boolean): Promise<readonly Planned[]> {
  const plan: Planned[] = [];
  for (const step of steps) {
    const mustWait = plan.some(({ title, action }) => action === 'create' && step.needs.includes(title));
    try {
      plan.push(mustWait ? { ...step, action: 'untried' } : await tryStep(step, updates));
    } catch (error) {
      throw new Error(`${step.title}: ${asRequestError(error).message}`);
    }
  }
  return plan;
}

/** A new kind is served, and a new namespace has its ServiceAccount, only after a moment. */
export async function perform(step: Planned): Promise<ApiObject> {
  if (step.action === 'update') return await update(step, false);
  for (let retries = step.action === 'untried' ? 12 : 0; ; retries--) {
    try {
      return await write<ApiObject>(create(step.kind, step.object));
    } catch (error) {
      if (retries === 0 || !hasStatus(error, 403, 404)) throw error;
      await pause(500);
    }
  }
}

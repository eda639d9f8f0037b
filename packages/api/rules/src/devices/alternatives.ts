import type { DeviceRequest, ExactDeviceRequest } from '@trireme/schema/types/resource/v1';

/** One way to satisfy a request. */
export interface Alternative extends ExactDeviceRequest {
  /** As in an allocation: 'request', or 'request/subrequest'. */
  readonly name: string;
}

/** The preferred one first. */
export function alternativesOf({ name, exactly, firstAvailable = [] }: DeviceRequest): readonly Alternative[] {
  return exactly ? [{ ...exactly, name }] : firstAvailable.map((each) => ({ ...each, name: `${name}/${each.name}` }));
}

/** Whether a constraint or configuration for these requests applies to an alternative. No names stand for all requests. */
export function appliesTo(names: readonly string[] | undefined, { name }: Pick<Alternative, 'name'>): boolean {
  return !names?.length || names.some((each) => each === name || name.startsWith(`${each}/`));
}

import type { ApiRequest } from '../../simulation/api-request.ts';
import type { FaultSource } from '../../simulation/faults/faulty-handler.ts';
import {
  countOccurrences,
  deliverVerb,
  drawFault,
  type FaultChance,
  type RequestFault,
} from '../../simulation/faults/request-faults.ts';

export interface FaultSetting extends FaultChance {
  /** The faults end after this number. */
  readonly count: number;
  readonly delayMs: number;
  readonly verbs?: readonly string[] | undefined;
  readonly resources?: readonly string[] | undefined;
  /** A part of the header User-Agent. */
  readonly userAgent?: string | undefined;
}

/** The faults that a test has set for the clients of its cluster. */
export interface FaultSwitch extends FaultSource {
  /** Replaces the setting. Returns the faults that the previous one has caused. */
  set(setting: FaultSetting): readonly RequestFault[];
}

export function createFaultSwitch(): FaultSwitch {
  let setting: FaultSetting | undefined;
  let occurrenceOf = countOccurrences();
  const caused: RequestFault[] = [];
  return {
    set(next) {
      setting = next.faults.length > 0 ? next : undefined;
      occurrenceOf = countOccurrences();
      return caused.splice(0);
    },
    pick(request, userAgent) {
      if (!setting || caused.length >= setting.count || !selects(setting, request, userAgent)) return undefined;
      const fault = drawFault(setting, request, occurrenceOf(request));
      if (fault) caused.push(fault);
      return fault?.name;
    },
    isOn: () => setting !== undefined,
    delayMs: () => setting?.delayMs ?? 0,
  };
}

function selects(setting: FaultSetting, { verb, resource, subresource }: ApiRequest, userAgent: string): boolean {
  return (
    (setting.verbs?.includes(verb === deliverVerb ? 'watch' : verb) ?? true) &&
    (setting.resources?.some((name) => name === resource || name === `${resource}/${subresource}`) ?? true) &&
    userAgent.includes(setting.userAgent ?? '')
  );
}

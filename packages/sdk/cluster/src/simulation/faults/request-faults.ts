import { fnv32a } from '@trireme/api-machinery';
import { utf8 } from '@trireme/base';
import { createSeededRandom } from '@trireme/testkit';
import { isWrite } from '../api-links.ts';
import type { ApiRequest } from '../api-request.ts';

/** The verb of a delivery of events to an open watch. */
export const deliverVerb = 'deliver';

const isDelivery = ({ verb }: ApiRequest): boolean => verb === deliverVerb;
const isCall = (request: ApiRequest): boolean => !isDelivery(request);
const isChange = (request: ApiRequest): boolean => isCall(request) && isWrite(request);

/** The faults of clients in other processes, and the requests that each can hit. */
const targets = {
  conflicts: ({ verb }) => verb === 'update' || verb === 'patch',
  'lost-requests': isCall,
  'lost-answers': isChange,
  'slow-requests': isCall,
  throttling: isCall,
  'stale-watches': isDelivery,
  'expired-watches': isDelivery,
  'operator-crash': isChange,
} as const satisfies Record<string, (request: ApiRequest) => boolean>;

export type RequestFaultName = keyof typeof targets;
export const requestFaultNames = Object.keys(targets) as readonly RequestFaultName[];

/**
 * A fault that belongs to one request and not to a moment. On the real clock, no two runs have the same timing, but they mostly have
 * the same requests. So such a fault can be repeated.
 */
export interface RequestFault {
  readonly name: RequestFaultName;
  /** As `ApiRequest.text`. */
  readonly request: string;
  /** 1 for the first request with this text. */
  readonly occurrence: number;
}

export interface FaultChance {
  readonly seed: number;
  readonly faults: readonly RequestFaultName[];
  /** For each request that one of the faults can hit. */
  readonly probability: number;
}

/** The result depends only on the arguments, not on other requests. */
export function drawFault(chance: FaultChance, request: ApiRequest, occurrence: number): RequestFault | undefined {
  const possible = chance.faults.filter((name) => targets[name](request));
  const random = createSeededRandom(fnv32a(utf8(`${chance.seed}/${request.text}#${occurrence}`)));
  if (possible.length === 0 || !random.chance(chance.probability)) return undefined;
  return { name: random.pick(possible), request: request.text, occurrence };
}

/** Returns a function that gives each request its occurrence. */
export function countOccurrences(): (request: ApiRequest) => number {
  const counts = new Map<string, number>();
  return ({ text }) => {
    const occurrence = (counts.get(text) ?? 0) + 1;
    counts.set(text, occurrence);
    return occurrence;
  };
}

/** 'lost-answers: create jobs default/a #1'. */
export function formatRequestFault({ name, request, occurrence }: RequestFault): string {
  return `${name}: ${request} #${occurrence}`;
}

/** Reads the form of `formatRequestFault`; the occurrence may be left out. Undefined if the fault cannot hit such a request. */
export function parseRequestFault(text: string): RequestFault | undefined {
  const [, given, request = '', occurrence = '1'] = /^\s*([\w-]+):\s*(\w+ .*?)(?:\s*#([1-9]\d*))?\s*$/.exec(text) ?? [];
  const name = requestFaultNames.find((known) => known === given);
  const canHit = name && targets[name]({ verb: request.split(' ')[0] } as ApiRequest);
  return canHit ? { name, request, occurrence: Number(occurrence) } : undefined;
}

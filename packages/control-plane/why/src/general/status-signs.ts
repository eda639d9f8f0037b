import { isJsonObject, type JsonObject, type JsonValue } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';
import { present } from '../wording.ts';

/** What one part of a status says about its object. */
export interface StatusSign {
  readonly state: 'ok' | 'waiting' | 'failing';
  /** Continues the object's name to a sentence: 'is not Ready'. */
  readonly text: string;
  /** The reason of a condition, or ''. */
  readonly reason: string;
  /** The controller's own words, with the place in the status. */
  readonly evidence: string;
}

// Controllers choose their own words, so conventions decide the polarity. The words are those of CamelCase names.
const goals =
  /(Ready|Available|Established|Accepted|Programmed|Synced|Resolved(Refs)?|Healthy|Succeeded|Success(ful)?|Reconciled|Valid(ated)?|Admitted|Bound|Initialized|Installed|Deployed|Provisioned|Connected|Released|Applied)$/;
const troubles =
  /Degraded|Stalled|Fail|Error|Conflict|Invalid|Unavailable|Unhealthy|Unreachable|Pressure|Denied|Rejected|Problem|Missing|NotFound|Lost|Expired|Blocked|Stuck|Deadlock|Corrupt|Exceeded|Infeasible|Readonly|NonStructural|Not(Ready|Available|Healthy)|Timeout|TimedOut|Frequent/;
const pauses = /^(Reconciling|Paused|Suspended|Pending|Issuing|Provisioning|Resizing)$|Pending$/;
const underWay =
  /^(pending|progressing|in ?progress|reconciling|creating|provisioning|initiali[sz]ing|installing|starting|updating|upgrading|waiting|unknown|outofsync|paused|suspended)/i;
const failedPhase = /fail|error|degraded|unhealthy|invalid|broken|crash|not ?ready|unavailable|^(lost|red|missing)$/i;

/** True for 'ReplicaLost', false for 'NoConflicts'. */
const namesTrouble = (word: string): boolean => troubles.test(word) && !/(^|Has)No[A-Z]/.test(word);

export function statusOf(object: ApiObject): JsonObject {
  return 'status' in object && isJsonObject(object.status) ? object.status : {};
}

/** Reads a status of any shape: conditions at any depth, phases, errors and counts of replicas. The worst signs come first. */
export function statusSigns(object: ApiObject): readonly StatusSign[] {
  const status = statusOf(object);
  const signs = [
    ...conditionsIn(status, '').flatMap(({ condition, place }) => conditionSign(condition, place) ?? []),
    ...fieldSigns(status, ''),
    ...Object.entries(status).flatMap(([key, part]) =>
      isJsonObject(part) && !isHistory(key) ? fieldSigns(part, `${key}.`) : [],
    ),
  ];
  return (['failing', 'waiting', 'ok'] as const).flatMap((state) => signs.filter((sign) => sign.state === state));
}

/** The latest generation that the status says it describes. */
export function observedGeneration(object: ApiObject): number | undefined {
  const status = statusOf(object);
  const observed = [status, ...conditionsIn(status, '').map(({ condition }) => condition)].flatMap(
    ({ observedGeneration: each }) => (typeof each === 'number' ? each : []),
  );
  return observed.length > 0 ? Math.max(...observed) : undefined;
}

/** False also for `{ parents: [] }`. */
export function hasContent(value: JsonValue | undefined): boolean {
  return typeof value === 'object' ? Object.values(value ?? {}).some(hasContent) : value !== undefined;
}

const isHistory = (key: string): boolean => /history|^last[A-Z]|previous/i.test(key);
const textOf = (value: JsonValue | undefined): string => (typeof value === 'string' ? value : '');
const maxDepth = 4;

function conditionsIn(
  value: JsonValue | undefined,
  place: string,
  depth = 0,
): readonly { readonly condition: JsonObject; readonly place: string }[] {
  if (!isJsonObject(value) || depth > maxDepth) return [];
  return Object.entries(value).flatMap(([key, part]) => {
    if (isHistory(key)) return [];
    const at = `${place && `${place}.`}${key}`;
    if (!Array.isArray(part)) return conditionsIn(part, at, depth + 1);
    const items = part.filter(isJsonObject);
    // Some controllers append conditions, so the last of a type counts.
    if (key === 'conditions')
      return [...new Map(items.map((each) => [each.type, each])).values()].map((condition) => ({ condition, place }));
    return items.flatMap((item, index) => {
      const name = [item, ...Object.values(item).filter(isJsonObject)].map((each) => textOf(each.name)).find(Boolean);
      return conditionsIn(item, `${at}[${name ?? index}]`, depth + 1);
    });
  });
}

function conditionSign(condition: JsonObject, place: string): StatusSign | undefined {
  const [type, reason, message] = [textOf(condition.type), textOf(condition.reason), textOf(condition.message)];
  const status = String(condition.status).toLowerCase();
  const evidence = present(place, `${type}=${condition.status}${reason && ` (${reason})`}`, message).join(': ');
  const sign = (state: StatusSign['state'], text: string): StatusSign => ({ state, text, reason, evidence });
  if (namesTrouble(type)) return status === 'true' ? sign('failing', `reports ${type}`) : undefined;
  if (goals.test(type) || troubles.test(type)) {
    if (status === 'true') return sign('ok', `reports ${type}`);
    const isUnderWay = !namesTrouble(reason) && (status !== 'false' || underWay.test(reason));
    return sign(
      isUnderWay ? 'waiting' : 'failing',
      /(ed|y|le|d)$/.test(type) ? `is not ${type}` : `reports ${type}=${condition.status}`,
    );
  }
  if (namesTrouble(reason)) return sign('failing', `reports ${reason}`);
  return pauses.test(type) && status === 'true' ? sign('waiting', `reports ${type}`) : undefined;
}

function fieldSigns(part: JsonObject, place: string): readonly StatusSign[] {
  const words = present(textOf(part.reason), textOf(part.message), textOf(part.phaseReason)).join(': ');
  return Object.entries(part).flatMap(([key, value]): readonly StatusSign[] => {
    const sign = (state: StatusSign['state'], text: string, evidence = words) => [
      { state, text, reason: '', evidence },
    ];
    if (/^(phase|state|status|health)$|[a-z](Phase|State|Status)$/.test(key) && textOf(value) && !isHistory(key)) {
      const text = `has the ${place}${key} ${textOf(value).slice(0, 80)}`;
      if (failedPhase.test(textOf(value))) return sign('failing', text);
      return sign(underWay.test(textOf(value)) ? 'waiting' : 'ok', text);
    }
    if (/^(error|errorMessage|failureMessage)$|[a-z]Error$/.test(key) && !isHistory(key)) {
      const error = textOf(isJsonObject(value) ? value.message : value);
      return error ? sign('failing', 'reports an error', `${place}${key}: ${error}`) : [];
    }
    if (/^ready(ToUse)?$/.test(key) && typeof value === 'boolean')
      return sign(value ? 'ok' : 'waiting', `has ${place}${key}: ${value}`);
    const wanted = /^(ready|available)Replicas$/.test(key) ? part.replicas : undefined;
    return typeof value === 'number' && typeof wanted === 'number' && value < wanted
      ? sign('waiting', `has ${value} of ${wanted} replicas ready`)
      : [];
  });
}

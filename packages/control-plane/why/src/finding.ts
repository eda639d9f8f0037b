import { type ApiObject, apiVersionOf, type ResourceRef } from '@trireme/schema';

/** A fact about one object, with its causes. */
export interface Finding {
  readonly object: ObjectName;
  /** 'waiting': no fault is known, but the object is not at its goal. */
  readonly state: 'ok' | 'waiting' | 'failing';
  /** A stable word for programs: 'OOMKilled'. All other texts may change. */
  readonly reason: string;
  /** Continues the object's name to a sentence: 'does not exist'. It has no ages, so it changes only with the facts. */
  readonly message: string;
  /** The evidence fits this finding, but does not prove it. */
  readonly isGuess?: boolean | undefined;
  /** Evidence: messages of other components, lines of a log. */
  readonly details?: readonly string[] | undefined;
  /** The scheduler's view of each node: suitable nodes first, the best at the top. */
  readonly nodes?: readonly NodeVerdict[] | undefined;
  /** The number of further objects that have the same status and were not examined. */
  readonly alike?: number | undefined;
  readonly causes?: readonly Finding[] | undefined;
  /** The next step, as a sentence. */
  readonly next?: string | undefined;
  /** A shell command for the next step. Words in capitals are placeholders. */
  readonly command?: string | undefined;
}

export interface ObjectName {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace?: string | undefined;
  readonly name: string;
}

export type NodeVerdict = RefusedNode | ScoredNode;

export interface RefusedNode {
  readonly node: string;
  /** The first plugin that refused the node. */
  readonly filter: string;
  readonly message: string;
}

export interface ScoredNode {
  readonly node: string;
  readonly total: number;
  /** Weighted, by plugin. */
  readonly scores: Readonly<Record<string, number>>;
}

/** The finding about the object in question. */
export interface Explanation extends Finding {
  readonly apiVersion: 'trireme.dev/v1alpha1';
  readonly kind: 'Explanation';
  /** Reads that failed, so the chain may end early: 'nodes (forbidden)'. */
  readonly unread: readonly string[];
  /** Lists the other sources that the explanation used: 'events', 'pods'. Servers of earlier releases omit this field. */
  readonly checked?: readonly string[] | undefined;
  /** Evidence that the nodes did not give, each with the reason: 'kills, throttling, mounts and lookups (forbidden)'. */
  readonly unchecked?: readonly string[] | undefined;
}

export type Advice = Pick<Finding, 'next' | 'command'>;
type Extras = Advice & Pick<Finding, 'details' | 'nodes' | 'causes' | 'isGuess'>;

function inState(state: Finding['state']) {
  return (object: ApiObject, reason: string, message: string, extras: Extras = {}): Finding => ({
    object: nameOf(object),
    state: extras.causes?.some((cause) => cause.state === 'failing') ? 'failing' : state,
    reason,
    message,
    ...extras,
  });
}

export const ok = inState('ok');
/** The result is failing if one of its causes is. */
export const waiting = inState('waiting');
export const failing = inState('failing');

export function notFound(object: ApiObject, extras: Extras = {}): Finding {
  const next = `Create the ${object.kind} "${object.metadata.name}", or correct the name.`;
  return failing(object, 'NotFound', 'does not exist', { next, ...extras });
}

/** Stands for an object of which only the name is known. */
export function named(ref: ResourceRef, name: string, namespace?: string): ApiObject {
  return { apiVersion: apiVersionOf(ref), kind: ref.kind, metadata: { name, ...(namespace && { namespace }) } };
}

export function nameOf({ apiVersion, kind, metadata: { namespace, name } }: ApiObject): ObjectName {
  return { apiVersion, kind, ...(namespace && { namespace }), name };
}

/** The ends of all chains of causes. A finding without causes is its own first cause. */
export function firstCauses(finding: Finding): readonly Finding[] {
  return finding.causes?.length ? finding.causes.flatMap(firstCauses) : [finding];
}

/** Without findings that repeat an earlier one. */
export function distinct(findings: readonly Finding[]): readonly Finding[] {
  const groups = Map.groupBy(findings, ({ object, message }) => JSON.stringify([object, message]));
  return [...groups.values()].flatMap((group) => group.slice(0, 1));
}

export const asGuess = (finding: Finding): Finding => ({ ...finding, isGuess: true });

/** A guess about an object that may be in order. The reader sees it with its advice, but it counts as no problem. */
export function asDoubt(finding: Finding): Finding {
  return { ...finding, state: 'ok', isGuess: true, ...(finding.causes && { causes: finding.causes.map(asDoubt) }) };
}

export function withDetails(finding: Finding, details: readonly string[]): Finding {
  return details.length > 0 ? { ...finding, details: [...(finding.details ?? []), ...details] } : finding;
}

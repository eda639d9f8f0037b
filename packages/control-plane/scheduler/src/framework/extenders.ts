import { getOwn, type JsonValue, parseDurationMs } from '@trireme/base';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { ExtenderConfiguration } from '../config/configuration.ts';
import type { NodeInfo } from './node-info.ts';
import type { Candidate, NodeRefusal } from './plugin.ts';
import { requestsOfPod } from './resources.ts';

/** A question for a program outside of the scheduler. The host sends `body` to the extender's URL and this verb. */
export interface ExtenderCall {
  readonly extender: ExtenderConfiguration;
  readonly verb: string;
  /** An object of k8s.io/kube-scheduler/extender/v1. */
  readonly body: object;
}

export type ExtenderAnswer = { readonly value: JsonValue } | { readonly error: string };

/** Steps of a decision that may have to ask extenders. */
export type Asking<T> = Generator<ExtenderCall, T, ExtenderAnswer>;

/** An extender's highest score is 10, and a plugin's 100. */
const scoreFactor = 10;

export function isInterested({ managedResources = [] }: ExtenderConfiguration, pod: Pod): boolean {
  return managedResources.length === 0 || managedResources.some(({ name }) => requestsOfPod(pod).has(name));
}

/** How long to wait for the extender's answer: by default 5 s. */
export function timeoutMsOf({ httpTimeout = '5s' }: ExtenderConfiguration): number {
  return parseDurationMs(httpTimeout) ?? 0;
}

/** The nodes that all extenders accept. Throws if one fails that is not `ignorable`. */
export function* filterByExtenders(
  pod: Pod,
  nodes: readonly NodeInfo[],
  extenders: readonly ExtenderConfiguration[],
): Asking<{ readonly suitable: readonly NodeInfo[]; readonly refusals: readonly NodeRefusal[] }> {
  let suitable = nodes;
  const refusals: NodeRefusal[] = [];
  for (const extender of extenders) {
    const { filterVerb: verb, urlPrefix, ignorable = false } = extender;
    if (!verb || suitable.length === 0 || !isInterested(extender, pod)) continue;
    const answer = yield { extender, verb, body: argumentsOf(pod, suitable, extender) };
    const error = errorOf(answer);
    if (error && ignorable) continue;
    if (error || !('value' in answer)) throw new Error(`extender ${urlPrefix} failed to filter nodes: ${error}`);
    const kept = namesOf(answer.value);
    const failed = { ...textsIn(answer.value, 'FailedNodes') };
    const hopeless = { ...textsIn(answer.value, 'FailedAndUnresolvableNodes') };
    for (const { name } of suitable) {
      if (kept.has(name)) continue;
      const reason = getOwn(hopeless, name) ?? getOwn(failed, name) ?? 'node(s) were refused by an extender';
      refusals.push({ node: name, plugin: urlPrefix, reasons: [reason], unresolvable: Object.hasOwn(hopeless, name) });
    }
    suitable = suitable.filter(({ name }) => kept.has(name));
  }
  return { suitable, refusals };
}

/** Scores by node, weighted, on the plugins' scale. An extender that fails gives none. */
export function* scoreByExtenders(
  pod: Pod,
  nodes: readonly NodeInfo[],
  extenders: readonly ExtenderConfiguration[],
): Asking<ReadonlyMap<string, number>> {
  const scores = new Map<string, number>();
  for (const extender of extenders) {
    const { prioritizeVerb: verb, weight = 1 } = extender;
    if (!verb || !isInterested(extender, pod)) continue;
    const answer = yield { extender, verb, body: argumentsOf(pod, nodes, extender) };
    if (!('value' in answer) || !Array.isArray(answer.value)) continue;
    for (const each of answer.value) {
      const [host, score] = [fieldOf(each, 'Host'), fieldOf(each, 'Score')];
      if (typeof host !== 'string' || typeof score !== 'number') continue;
      scores.set(host, (scores.get(host) ?? 0) + score * weight * scoreFactor);
    }
  }
  return scores;
}

/** The preemptions that all extenders accept, with the victims that they leave. */
export function* preemptByExtenders(
  pod: Pod,
  candidates: readonly Candidate[],
  extenders: readonly ExtenderConfiguration[],
): Asking<readonly Candidate[]> {
  let left = candidates;
  for (const extender of extenders) {
    const { preemptVerb: verb, nodeCacheCapable, urlPrefix, ignorable = false } = extender;
    if (!verb || left.length === 0 || !isInterested(extender, pod)) continue;
    const victims = left.map(({ node, victims: pods, violations }) => {
      const shown = nodeCacheCapable ? pods.map(({ metadata }) => ({ UID: metadata.uid })) : pods;
      return [node, { Pods: shown, NumPDBViolations: violations }] as const;
    });
    const field = nodeCacheCapable ? 'NodeNameToMetaVictims' : 'NodeNameToVictims';
    const answer = yield { extender, verb, body: { Pod: pod, [field]: Object.fromEntries(victims) } };
    if (!('value' in answer)) {
      if (ignorable) continue;
      throw new Error(`extender ${urlPrefix} failed to choose victims: ${answer.error}`);
    }
    const kept = fieldOf(answer.value, 'NodeNameToMetaVictims');
    left = left.flatMap((candidate) => {
      const wanted = fieldOf(kept, candidate.node);
      const uids = listIn(wanted, 'Pods').map((each) => fieldOf(each, 'UID'));
      const chosen = candidate.victims.filter(({ metadata }) => uids.includes(metadata.uid));
      return wanted === undefined ? [] : [{ ...candidate, victims: chosen }];
    });
  }
  return left;
}

/** The call that binds the pod, if an extender does that. */
export function bindingCall({ metadata }: Pod, extender: ExtenderConfiguration, node: string): ExtenderCall {
  const { name, namespace, uid } = metadata;
  const body = { PodName: name, PodNamespace: namespace, PodUID: uid, Node: node };
  return { extender, verb: extender.bindVerb ?? '', body };
}

/** The reason why the extender did not do its work. */
export function errorOf(answer: ExtenderAnswer): string | undefined {
  if ('error' in answer) return answer.error;
  const error = fieldOf(answer.value, 'Error');
  return typeof error === 'string' && error !== '' ? error : undefined;
}

function argumentsOf(pod: Pod, nodes: readonly NodeInfo[], { nodeCacheCapable }: ExtenderConfiguration): object {
  if (nodeCacheCapable) return { Pod: pod, Nodes: null, NodeNames: nodes.map(({ name }) => name) };
  return { Pod: pod, Nodes: { metadata: {}, items: nodes.map(({ node }) => node) }, NodeNames: null };
}

function namesOf(value: JsonValue): ReadonlySet<unknown> {
  const nodes = listIn(fieldOf(value, 'Nodes'), 'items').map((node) => fieldOf(fieldOf(node, 'metadata'), 'name'));
  return new Set([...nodes, ...listIn(value, 'NodeNames')]);
}

function textsIn(value: JsonValue, name: string): Readonly<Record<string, string>> {
  const found = fieldOf(value, name);
  return typeof found === 'object' && found !== null ? (found as Readonly<Record<string, string>>) : {};
}

function listIn(value: JsonValue | undefined, name: string): readonly JsonValue[] {
  const found = fieldOf(value, name);
  return Array.isArray(found) ? found : [];
}

/** Extenders may write names in lower case, since Go reads both. */
function fieldOf(value: JsonValue | undefined, name: string): JsonValue | undefined {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return undefined;
  const fields = value as Readonly<Record<string, JsonValue>>;
  if (name in fields) return fields[name];
  const found = Object.keys(fields).find((key) => key.toLowerCase() === name.toLowerCase());
  return found === undefined ? undefined : fields[found];
}

import { type Labels, parseLabelSelector, SelectorError, statusErrors } from '@trireme/api-machinery';
import { integerParameter, timeParameter } from './parameters.ts';

/** What a node remembers of a pod, to select it after its deletion. Nodes store it as JSON. */
export interface PodDescription {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly labels: Labels;
  readonly createdAtMs: number;
  /** A revision at which the pod existed. Undefined for static pods, and for pods deleted while their kubelet was down. */
  readonly revision?: number | undefined;
}

export interface PodFilter {
  /** False if `matches` is false for the pod, whatever its description says. */
  mayMatch(namespace: string): boolean;
  matches(pod: PodDescription): boolean;
}

/** The clocks of two members may differ by this much. */
const clockSlackMs = 300_000;

/**
 * Reads `namespace`, `pod`, `labelSelector` and `jobs`. The API server adds `namespaceRevision` and `namespaceCreated`, the
 * creation of the namespace. They exclude the pods of an earlier namespace with the same name, which had other users.
 */
export function readPodFilter(query: URLSearchParams): PodFilter {
  const [namespace, name] = [query.get('namespace'), query.get('pod')];
  const selector = selectorOfText(query.get('labelSelector') ?? '');
  const jobs = query.get('jobs')?.split(',').filter(Boolean) ?? [];
  const sinceRevision = integerParameter(query, 'namespaceRevision', 0, Number.MAX_SAFE_INTEGER) ?? 0;
  const sinceMs = timeParameter(query, 'namespaceCreated') ?? 0;
  // The restore of a backup can set revisions back, so the time counts in each case.
  const isOfThisNamespace = ({ revision, createdAtMs }: PodDescription): boolean =>
    revision === undefined
      ? createdAtMs >= sinceMs
      : revision >= sinceRevision && createdAtMs >= sinceMs - clockSlackMs;
  const isOfJobs = ({ 'job-name': job }: Labels): boolean =>
    job !== undefined && (jobs.includes(job) || jobs.includes(job.replace(/-\d{8,}$/, '-*')));
  const mayMatch = (own: string): boolean => !namespace || own === namespace;
  return {
    mayMatch,
    matches: (pod) =>
      mayMatch(pod.namespace) &&
      (!name || pod.name === name) &&
      isOfThisNamespace(pod) &&
      selector.matches(pod.labels) &&
      (jobs.length === 0 || isOfJobs(pod.labels)),
  };
}

function selectorOfText(text: string) {
  try {
    return parseLabelSelector(text);
  } catch (error) {
    throw error instanceof SelectorError ? statusErrors.badRequest(error.message) : error;
  }
}

import { recordsRoot, withQuery } from '@trireme/history-client/wire';

export type UsageLevel = 'container' | 'pod' | 'node';

export const maxUsagePoints = 1500;

export interface UsageQuery {
  /** Default `pod`. */
  readonly level?: UsageLevel | undefined;
  /** Default: all namespaces. */
  readonly namespace?: string | undefined;
  readonly pod?: string | undefined;
  /** Selects pods by the labels that they had. With the level `node`, it selects nodes. */
  readonly labelSelector?: string | undefined;
  /** Selects the pods of these Jobs: names with commas between them. `backup-*` stands for the runs of the CronJob `backup`. */
  readonly jobs?: string | undefined;
  readonly node?: string | undefined;
  /** Default: an hour before `until`. */
  readonly since?: string | undefined;
  /** Default: now. */
  readonly until?: string | undefined;
  /** About how many steps the range gets. Default 120. A step has at least 30 seconds, so there can be fewer. */
  readonly points?: number | undefined;
}

/** A value for each step. `null` is unknown: the pod did not run, or its node did not measure it. */
export type UsageValues = readonly (number | null)[];

/** `cpu` in cores, `memory` in bytes. Absent if not set. */
export interface UsageResources {
  readonly cpu?: number | undefined;
  readonly memory?: number | undefined;
}

export interface UsageSeries {
  /** `namespace`, `pod` and `uid` are empty for a node, and `container` for a pod or node. */
  readonly namespace: string;
  readonly pod: string;
  readonly uid: string;
  readonly container: string;
  readonly node: string;
  /** Cores: the mean of the step, and its highest mean over 10 seconds. */
  readonly cpu: UsageValues;
  readonly cpuPeak: UsageValues;
  /** The working set in bytes: the mean of the step, and its highest sample. */
  readonly memory: UsageValues;
  readonly memoryPeak: UsageValues;
  /** Bytes per second. Unknown for containers, and for pods on the network of the host. */
  readonly networkReceived: UsageValues;
  readonly networkSent: UsageValues;
  /** The most bytes on the node's disk: writable layer and log; for a pod also its emptyDirs; for a node all of its disk. */
  readonly disk: UsageValues;
  /** The restarts of containers within the step. */
  readonly restarts: UsageValues;
  /** The last ones in the range. For a node: the requests of its pods, and its capacity. */
  readonly requests: UsageResources;
  readonly limits: UsageResources;
}

/** A node whose data is missing, or incomplete. */
export interface Unread {
  readonly node: string;
  readonly message: string;
}

/** Value `i` of a series covers the `stepSeconds` from `start + i * stepSeconds`. The last step can be incomplete. */
export interface Usage {
  readonly start: string;
  readonly stepSeconds: number;
  readonly series: readonly UsageSeries[];
  readonly unread: readonly Unread[];
}

/** `GET` answers with a `Usage`, deleted pods included. Needs the right to read `pods` or `nodes` of `metrics.k8s.io`. */
export const usagePath = (query: UsageQuery): string => withQuery(`${recordsRoot}/usage`, query);

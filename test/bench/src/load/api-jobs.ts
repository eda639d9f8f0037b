import type { Endpoint } from './connection.ts';
import type { WatchedProcesses, WindowTimes } from './window.ts';

/** Workloads of the Kubernetes API for clients in closed loops. */
export const apiLoopWorkloads = [
  'create',
  'get',
  'merge-patch',
  'apply',
  'delete',
  'list-json',
  'list-protobuf',
  'list-table',
  'list-paged',
] as const;
export type ApiLoopWorkload = (typeof apiLoopWorkloads)[number];

/** The namespace of the pods that all workloads but creations share. */
export const benchNamespace = 'bench';
/** Watchers are spread over these, so each sees a part of the writes. */
export const watchNamespaces = Array.from({ length: 20 }, (_, index) => `bench-watch-${index}`);

interface ApiTarget {
  readonly endpoints: readonly Endpoint[];
}

export type ApiJob =
  | ({
      readonly type: 'api-loops';
      readonly work: ApiLoopWorkload;
      readonly clients: number;
      /** The pods of the namespace. */
      readonly pods: number;
      /** The pods that a measurement of deletions may delete. */
      readonly deletions: number;
    } & ApiTarget &
      Omit<WindowTimes, 'until'> &
      WatchedProcesses)
  /** Creates the objects of the namespace from number `from` up to `to`. */
  | ({
      readonly type: 'api-fill';
      readonly resource: 'pods' | 'configmaps';
      readonly from: number;
      readonly to: number;
      readonly clients: number;
    } & ApiTarget)
  | ({
      readonly type: 'api-watch';
      readonly watchers: number;
      readonly writesPerSecond: number;
      /** The writes create pods, and every watcher sees each. */
      readonly isBurst?: boolean;
    } & ApiTarget &
      Omit<WindowTimes, 'until'> &
      WatchedProcesses);

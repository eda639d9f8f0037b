import { apiLoopWorkloads } from '../load/api-jobs.ts';
import type { Release } from '../run/release.ts';

export const apiWorkloads = [...apiLoopWorkloads, 'first-list', 'watch', 'watch-burst', 'start', 'memory'] as const;
export type ApiWorkload = (typeof apiWorkloads)[number];

export interface ApiBenchOptions {
  readonly only: readonly ApiWorkload[];
  /** For reads and writes of single pods. Lists have one client. */
  readonly clients: readonly number[];
  readonly seconds: number;
  readonly warmSeconds: number;
  /** Pods that a new cluster creates and deletes before anything counts, while its code is compiled. */
  readonly startPods: number;
  readonly rounds: number;
  readonly pods: number;
  /** The objects at which memory is measured last; 0: not measured. */
  readonly objects: number;
  readonly watchers: number;
  readonly writesPerSecond: number;
  /** Directory with the programs of the peer. */
  readonly peer?: string | undefined;
  /** The peer in place of the usual one. */
  readonly against?: Release | undefined;
  /** Directory for CPU profiles of our members. */
  readonly profile?: string | undefined;
  /** Directory for the members' data. */
  readonly directory: string;
}

export const fullApiSize = {
  only: apiWorkloads,
  clients: [1, 10, 100],
  seconds: 4,
  warmSeconds: 1,
  startPods: 10_000,
  rounds: 3,
  pods: 10_000,
  objects: 100_000,
  watchers: 1000,
  writesPerSecond: 50,
} as const satisfies Omit<ApiBenchOptions, 'directory'>;

/** A short run that shows large differences. */
export const quickApiSize = {
  ...fullApiSize,
  clients: [100],
  seconds: 2,
  warmSeconds: 1,
  startPods: 3_000,
  rounds: 1,
  pods: 2_000,
  objects: 0,
} as const;

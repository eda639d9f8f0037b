import { loopWorkloads } from '../load/jobs.ts';
import type { Release } from '../run/release.ts';
import { kvWorkloads } from './kv-workloads.ts';

export const storeWorkloads = [
  'memory',
  ...loopWorkloads,
  'watch',
  'watch-flood',
  'failover',
  ...kvWorkloads.map((work) => `kv-${work}` as const),
] as const;
export type StoreWorkload = (typeof storeWorkloads)[number];

export interface StoreBenchOptions {
  readonly only: readonly StoreWorkload[];
  readonly clients: readonly number[];
  readonly seconds: number;
  readonly warmSeconds: number;
  /** Warm-up time of a new cluster, during which its code is compiled. */
  readonly startSeconds: number;
  readonly rounds: number;
  /** Number of keys, with 256 bytes each. */
  readonly keys: number;
  readonly watchers: number;
  readonly failovers: number;
  readonly putsPerSecond: number;
  /** Path of the etcd to compare with. */
  readonly etcd?: string | undefined;
  /** The peer in place of the usual one. */
  readonly against?: Release | undefined;
  /** Directory for CPU profiles of our members. */
  readonly profile?: string | undefined;
  /** Directory for the members' data. */
  readonly directory: string;
}

export const fullSize = {
  only: storeWorkloads,
  clients: [1, 10, 100, 1000],
  seconds: 4,
  warmSeconds: 1,
  startSeconds: 10,
  rounds: 3,
  keys: 100_000,
  watchers: 1000,
  failovers: 5,
  putsPerSecond: 10,
} as const satisfies Omit<StoreBenchOptions, 'directory'>;

/** A short run that shows large differences. */
export const quickSize = {
  ...fullSize,
  seconds: 1,
  warmSeconds: 0.5,
  startSeconds: 1,
  rounds: 1,
  keys: 10_000,
  failovers: 1,
} as const;

import type { ClusterOptions, PodChoiceOptions } from '../options/index.ts';

export const logParts = [
  'up',
  'server',
  'apiserver',
  'audit',
  'controllers',
  'agent',
  'kubelet',
  'proxy',
  'http-proxy',
  'containerd',
] as const;

export interface PodLogsOptions extends PodChoiceOptions {
  readonly container?: string;
  readonly grep?: string;
  readonly follow: boolean;
  readonly output: 'text' | 'json';
}

export interface LogsOptions extends ClusterOptions {
  /** A name, or a position from 1 in the table of `status`. Absent: that of this machine, else the first. */
  readonly member?: number | string;
  readonly node?: number | string;
  readonly follow: boolean;
  readonly tail: number;
}

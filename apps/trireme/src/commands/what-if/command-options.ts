import type { ClusterChoice } from '@trireme/dev-cluster';

export interface WhatIfOptions extends ClusterChoice {
  readonly filename: readonly string[];
  readonly recursive?: boolean;
  readonly namespace?: string;
  readonly nodes?: number;
  readonly like?: string;
  readonly kill: readonly string[];
  readonly save?: string;
  readonly output: 'text' | 'json';
}

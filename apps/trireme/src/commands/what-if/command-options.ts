import type { ClusterOptions } from '../options/index.ts';

export interface WhatIfOptions extends ClusterOptions {
  readonly filename: readonly string[];
  readonly recursive?: boolean;
  readonly namespace?: string;
  readonly nodes?: number;
  readonly like?: string;
  readonly kill: readonly string[];
  readonly save?: string;
  readonly output: 'text' | 'json';
}

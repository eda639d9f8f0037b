import type { ClusterChoice } from '@trireme/dev-cluster';

export interface WhyOptions extends ClusterChoice {
  readonly namespace?: string;
  readonly allNamespaces?: boolean;
  readonly to?: string;
  /** Milliseconds since the epoch. */
  readonly at?: number;
  readonly watch?: boolean;
  readonly output: 'text' | 'json';
}

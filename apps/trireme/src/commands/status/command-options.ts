import type { ClusterChoice } from '@trireme/dev-cluster';

export interface StatusOptions extends ClusterChoice {
  readonly output: 'text' | 'json';
  readonly alertRules?: boolean;
}

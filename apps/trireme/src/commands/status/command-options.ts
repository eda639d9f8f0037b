import type { ClusterChoice } from '../../local-cluster/find-cluster.ts';

export interface StatusOptions extends ClusterChoice {
  readonly output: 'text' | 'json';
}

import type { ClusterChoice } from '@trireme/dev-cluster';

export interface LoadOptions extends ClusterChoice {
  /** Empty: all nodes. */
  readonly node: readonly string[];
}

import type { ClusterChoice } from '@trireme/dev-cluster';

export interface RotateOptions extends ClusterChoice {
  /** In milliseconds. */
  readonly overlap: number;
}

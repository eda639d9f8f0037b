import type { ClusterChoice } from '@trireme/dev-cluster';

export interface KubeconfigOptions extends ClusterChoice {
  readonly print?: boolean;
  readonly merge?: boolean;
}

import type { ClusterChoice } from '@trireme/local-cluster';

export interface DashboardOptions extends ClusterChoice {
  readonly open: boolean;
  readonly port?: number;
}

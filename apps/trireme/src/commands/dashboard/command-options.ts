import type { ClusterChoice } from '@trireme/dev-cluster';

export interface DashboardOptions extends ClusterChoice {
  readonly open: boolean;
  readonly port?: number;
}

export interface ExposeOptions extends ClusterChoice {
  readonly host?: string;
  readonly tlsSecret?: string;
  readonly oidcIssuerUrl?: string;
  readonly oidcClientId?: string;
  readonly oidcClientSecretFile?: string;
  readonly oidcScopes: string;
  readonly oidcCaFile?: string;
  readonly dryRun?: boolean;
}

import type { ClusterOptions } from '../options/index.ts';

export interface DashboardOptions extends ClusterOptions {
  readonly open: boolean;
  readonly port?: number;
}

export interface ExposeOptions extends ClusterOptions {
  readonly host?: string;
  readonly tlsSecret?: string;
  readonly oidcIssuerUrl?: string;
  readonly oidcClientId?: string;
  readonly oidcClientSecretFile?: string;
  readonly oidcScopes: string;
  readonly oidcCaFile?: string;
  readonly dryRun?: boolean;
}

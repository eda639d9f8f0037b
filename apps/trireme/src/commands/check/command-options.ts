import type { ClusterChoice } from '@trireme/dev-cluster';

export interface CheckClusterOptions extends ClusterChoice {
  readonly json?: boolean;
}

export interface CheckHostOptions {
  readonly role: 'both' | 'server' | 'node';
  readonly dataDir: string;
  readonly podCidr: string;
  readonly serviceCidr: string;
  readonly wireguard?: boolean;
  readonly json?: boolean;
}

import type { ClusterOptions } from '../options/index.ts';

export interface CheckClusterOptions extends ClusterOptions {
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

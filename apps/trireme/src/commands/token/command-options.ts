import type { ClusterChoice } from '@trireme/dev-cluster';
import type { JoinRole } from '@trireme/membership';

interface NewTokenOptions extends ClusterChoice {
  /** In milliseconds. */
  readonly ttl: number;
}

export interface TokenOptions extends NewTokenOptions {
  readonly address?: string;
}

export interface CreateTokenOptions extends NewTokenOptions {
  readonly role: JoinRole;
  readonly description?: string;
}

export interface ListTokenOptions extends ClusterChoice {
  readonly output: 'text' | 'json';
}

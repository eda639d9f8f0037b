import type { JoinRole } from '@trireme/membership';
import type { ClusterOptions } from '../options/index.ts';

interface NewTokenOptions extends ClusterOptions {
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

export interface ListTokenOptions extends ClusterOptions {
  readonly output: 'text' | 'json';
}

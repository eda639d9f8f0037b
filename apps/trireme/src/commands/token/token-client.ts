import type { JoinRole } from '@trireme/membership';
import { type CreateTokenRequest, type ListedToken, tokensPath } from '@trireme/membership';
import { askCluster, type Target } from '@trireme/target';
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

export async function createToken(cluster: Target, body: CreateTokenRequest): Promise<string> {
  const request = { what: 'create a token', method: 'POST', path: tokensPath, body } as const;
  return (await askCluster<{ readonly token: string }>(cluster, request)).token;
}

export function listTokens(cluster: Target): Promise<readonly ListedToken[]> {
  return askCluster(cluster, { what: 'list tokens', method: 'GET', path: tokensPath });
}

export async function revokeToken(cluster: Target, id: string): Promise<void> {
  await askCluster(cluster, { what: `revoke ${id}`, method: 'DELETE', path: `${tokensPath}/${id}` });
}

import type { Cluster } from '@trireme/dev-cluster';
import { askMember } from '@trireme/dev-cluster';
import { type CreateTokenRequest, type ListedToken, tokensPath } from '@trireme/membership';

export async function createToken(cluster: Cluster, body: CreateTokenRequest): Promise<string> {
  const request = { what: 'create a token', method: 'POST', path: tokensPath, body } as const;
  return (await askMember<{ readonly token: string }>(cluster, request)).token;
}

export function listTokens(cluster: Cluster): Promise<readonly ListedToken[]> {
  return askMember(cluster, { what: 'list tokens', method: 'GET', path: tokensPath });
}

export async function revokeToken(cluster: Cluster, id: string): Promise<void> {
  await askMember(cluster, { what: `revoke ${id}`, method: 'DELETE', path: `${tokensPath}/${id}` });
}

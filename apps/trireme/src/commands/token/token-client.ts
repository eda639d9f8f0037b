import { type CreateTokenRequest, type ListedToken, tokensPath } from '@trireme/membership';
import { askCluster, type Target } from '@trireme/target';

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

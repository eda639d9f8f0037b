import { formatDuration, formatTable } from '@trireme/adapter-terminal';
import type { ListedToken } from '@trireme/membership';
import type { ClusterOptions } from '../options/index.ts';
import type { CreateTokenOptions, ListTokenOptions } from './token-client.ts';
import { createToken, listTokens, revokeToken } from './token-client.ts';

export async function runCreate({ role, ttl, description, ...options }: CreateTokenOptions): Promise<void> {
  const request = { role, ttlMs: ttl, ...(description && { description }) };
  process.stdout.write(`${await createToken(options.target(), request)}\n`);
}

export async function runList({ output, ...options }: ListTokenOptions): Promise<void> {
  const tokens = await listTokens(options.target());
  process.stdout.write(output === 'json' ? `${JSON.stringify(tokens, null, 2)}\n` : renderTokens(tokens, Date.now()));
}

export async function runRevoke(ids: readonly string[], options: ClusterOptions): Promise<void> {
  const cluster = options.target();
  for (const id of ids) {
    await revokeToken(cluster, id);
    process.stdout.write(`revoked ${id}\n`);
  }
}

function renderTokens(tokens: readonly ListedToken[], nowMs: number): string {
  const ends = ({ expiresMs }: ListedToken): string => {
    if (expiresMs === undefined) return 'never';
    return expiresMs <= nowMs ? 'expired' : `in ${formatDuration(expiresMs - nowMs)}`;
  };
  const rows = tokens
    .toSorted((a, b) => a.createdMs - b.createdMs)
    .map((token) => [
      token.id,
      token.role,
      formatDuration(nowMs - token.createdMs),
      ends(token),
      token.description ?? '',
    ]);
  return `${formatTable(['ID', 'ROLE', 'AGE', 'ENDS', 'DESCRIPTION'], rows)}\n`;
}

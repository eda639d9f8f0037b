import { type BasicAuth, hashFormatOf } from '../access-policy.ts';

export const knownHash = 'a hash of bcrypt (cost 14 at most), apr1, MD5 or SHA';

/** The users in the lines of an htpasswd file, without those whose hashes cannot be checked. */
export function parseUsers(lines: readonly string[]): Pick<BasicAuth, 'users'> & { readonly isComplete: boolean } {
  const all = lines
    .map((line) => line.trim().split(':'))
    .flatMap(([name = '', hash = '']) => (name === '' || name.startsWith('#') ? [] : [{ name, hash }]));
  const users = all.filter(({ hash }) => hashFormatOf(hash));
  return { users, isComplete: users.length === all.length };
}

const urlParts = /^(https?):\/\/(\$\w+|\$\{\w+\}|[\w.-]+|\[[\da-fA-F:.]+\])(?::(\d{1,5}))?([/?][^#]*)?$/;

/** Splits 'http(s)://HOST[:PORT]/PATH'. The host can be a variable. */
export function parseAuthUrl(url: string) {
  const [, scheme, host, digits, rest = '/'] = urlParts.exec(url) ?? [];
  const usesTls = scheme === 'https';
  const port = Number(digits ?? (usesTls ? 443 : 80));
  if (host === undefined || port === 0 || port > 65_535) return undefined;
  return { usesTls, host: host.toLowerCase(), port, target: rest.startsWith('?') ? `/${rest}` : rest };
}

import { CodedError } from '@trireme/base';

export interface Repository {
  /** As restic's --repo. */
  readonly url: string;
  readonly password: string;
  /** restic's environment variables for the storage, such as AWS_ACCESS_KEY_ID. */
  readonly credentials: Readonly<Record<string, string>>;
  /** restic's id of the repository. If given, another repository at the URL is refused. */
  readonly id?: string | undefined;
  /** Why nothing may be written, with the remedy. */
  readonly readOnly?: string | undefined;
}

const schemes = ['s3', 'sftp', 'rest', 'b2', 'azure', 'gs', 'swift', 'rclone', 'local'];

/** Throws with the remedy. restic would take an unknown form as a relative path, and never leave the machine. */
export function checkRepositoryUrl(url: string): void {
  if (/\/\/[^/@]*:[^/@]*@/.test(url))
    throw new CodedError(
      'bad-repository',
      'It contains a password. Put that into the file of --backup-credentials-file.',
    );
  if (url.startsWith('/') || schemes.some((scheme) => url.startsWith(`${scheme}:`))) return;
  throw new CodedError('bad-repository', 'Give s3:https://HOST/BUCKET, sftp:USER@HOST:/PATH, or an absolute path.');
}

/** Reads lines like NAME=VALUE, as shells and systemd have them. Errors quote no line, since it may be a secret. */
export function parseCredentials(text: string): Repository['credentials'] {
  const lines = text.split('\n').map((line) => line.trim());
  const pairs = lines.flatMap((line, index) => {
    if (line === '' || line.startsWith('#')) return [];
    const [, name, value = ''] = /^(?:export\s+)?([A-Za-z_]\w*)\s*=\s*(.*)$/.exec(line) ?? [];
    if (name === undefined) throw new CodedError('bad-credentials', `line ${index + 1} is not of the form NAME=VALUE`);
    if (/^RESTIC_(PASSWORD|REPOSITORY)/.test(name))
      throw new CodedError('bad-credentials', `remove ${name}: the flags give the repository and its passphrase`);
    // The AWS tools write the same names in lower case.
    return [[name.startsWith('aws_') ? name.toUpperCase() : name, value.replace(/^(["'])(.*)\1$/, '$2')]];
  });
  return Object.fromEntries(pairs);
}

/** Without keys, restic would ask a cloud's metadata service for some. */
export function requireCredentials({ url, credentials }: Omit<Repository, 'password'>): void {
  const missing = url.startsWith('s3:')
    ? ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'].filter((name) => !credentials[name])
    : [];
  if (missing.length === 0) return;
  throw new CodedError(
    'bad-credentials',
    `use ${url}: it needs ${missing.join(' and ')}. Write lines like NAME=VALUE into a file, and give it as --backup-credentials-file`,
  );
}

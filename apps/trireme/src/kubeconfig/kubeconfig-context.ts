import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { ClientTls } from '@trireme/adapter-http';
import { CodedError, fromBase64, fromUtf8, toBase64, utf8 } from '@trireme/base';
import { loadKubeconfig } from './kubeconfig-file.ts';

type Fields = Readonly<Record<string, unknown>>;

/** A server and the credentials for it, with the content of all files that the kubeconfig names. */
export interface KubeconfigContext {
  readonly url: string;
  readonly tls: ClientTls;
  /** The value of the Authorization header. */
  readonly authorization: string | undefined;
  readonly namespace: string | undefined;
  /** The entries as they are written. */
  readonly cluster: Fields;
  readonly user: Fields;
}

/** Reads the named context of a kubeconfig, or its current one. */
export function readContext(file: string, contextName?: string): KubeconfigContext {
  const fail = (problem: string): never => {
    throw new CodedError('bad-kubeconfig', `read ${file}: ${problem}`);
  };
  const config = loadKubeconfig(file) ?? fail('the file does not exist');
  const current = contextName ?? config['current-context'] ?? '';
  const { context } = config.contexts?.find(({ name }) => name === current) ?? {};
  if (!context) return fail(current === '' ? 'it has no current-context' : `its context "${current}" does not exist`);
  const cluster = config.clusters?.find(({ name }) => name === context.cluster)?.cluster ?? {};
  const user = config.users?.find(({ name }) => name === context.user)?.user ?? {};
  const { server: url } = cluster;
  if (typeof url !== 'string' || !URL.canParse(url)) return fail(`its cluster "${context.cluster}" has no server`);
  const { authorization, ...certificate } = readUser(file, user);
  const tls = {
    ca: pemOf(file, cluster, 'certificate-authority'),
    ...certificate,
    serverName: textOf(cluster['tls-server-name']),
    insecure: cluster['insecure-skip-tls-verify'] === true,
  };
  return { url, tls, authorization, namespace: textOf(context.namespace), cluster, user };
}

/** The credentials of a user. Certificate and key are PEM texts. */
export interface UserCredentials {
  readonly cert: string | undefined;
  readonly key: string | undefined;
  readonly authorization: string | undefined;
}

/** Reads the credentials of a user entry of the kubeconfig `file`. */
export function readUser(file: string, user: Fields): UserCredentials {
  return {
    cert: pemOf(file, user, 'client-certificate'),
    key: pemOf(file, user, 'client-key'),
    authorization: authorizationOf(file, user),
  };
}

function readBeside(file: string, path: string): string {
  return readFileSync(resolve(dirname(file), path), 'utf8');
}

/** A field is there as a file, or in base64 as NAME-data. */
function pemOf(file: string, fields: Fields, name: string): string | undefined {
  const { [`${name}-data`]: data, [name]: path } = fields;
  if (typeof data === 'string') return fromUtf8(fromBase64(data) ?? new Uint8Array());
  return typeof path === 'string' ? readBeside(file, path) : undefined;
}

function textOf(value: unknown): string | undefined {
  return typeof value === 'string' && value !== '' ? value : undefined;
}

/** As client-go: a token file takes precedence over a token, and tokens over a password. */
function authorizationOf(file: string, { token, tokenFile, username, password }: Fields): string | undefined {
  if (typeof tokenFile === 'string') return `Bearer ${readBeside(file, tokenFile).trim()}`;
  if (typeof token === 'string') return `Bearer ${token}`;
  if (typeof username !== 'string') return undefined;
  return `Basic ${toBase64(utf8(`${username}:${typeof password === 'string' ? password : ''}`))}`;
}

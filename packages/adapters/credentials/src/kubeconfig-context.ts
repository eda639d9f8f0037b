import { statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { ClientTls } from '@trireme/adapter-http';
import { readUserConfiguration, readUserText } from '@trireme/adapter-terminal';
import { CodedError, decodeText, fromBase64, messageOf, toBase64, utf8 } from '@trireme/base';
import { checkedKubeconfig, type Kubeconfig } from './kubeconfig-entries.ts';

type Fields = Readonly<Record<string, unknown>>;

/** A server and the credentials for it, with the content of all files that the kubeconfig names. */
export interface KubeconfigContext {
  readonly name: string;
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
  const opened = openKubeconfig(file);
  if (!opened) throw new CodedError('bad-kubeconfig', `read ${file}: the file does not exist`);
  return opened.context(contextName);
}

/** Reads the file once, since it may be a pipe. Undefined if it does not exist. */
export function openKubeconfig(file: string) {
  if (!statSync(file, { throwIfNoEntry: false })) return undefined;
  return readUserConfiguration(file, 'bad-kubeconfig', ({ value, explain }) => {
    const config = checkedKubeconfig(value);
    const context = (name: string | undefined): KubeconfigContext => {
      try {
        return contextOf(file, config, name);
      } catch (cause) {
        throw new CodedError('bad-kubeconfig', `read ${file}: ${explain(messageOf(cause))}`, { cause });
      }
    };
    return { file, config, context };
  });
}

function contextOf(file: string, config: Kubeconfig, contextName: string | undefined): KubeconfigContext {
  const current = contextName ?? config['current-context'] ?? '';
  if (current === '') throw new Error('it has no current-context');
  const context = entryNamed(config.contexts, current)?.context;
  if (!context) throw new Error(`its context "${current}" does not exist`);
  const cluster = entryNamed(config.clusters, context.cluster)?.cluster;
  if (!cluster) throw new Error(`the cluster "${context.cluster ?? ''}" of its context "${current}" does not exist`);
  const user = entryNamed(config.users, context.user)?.user ?? {};
  const { authorization, ...certificate } = readUser(file, user);
  const tls = {
    ca: pemOf(file, cluster, 'certificate-authority'),
    ...certificate,
    serverName: textOf(cluster, 'tls-server-name'),
    insecure: cluster['insecure-skip-tls-verify'] === true,
  };
  const server = textOf(cluster, 'server');
  if (!server) throw new Error(`its cluster "${context.cluster}" has no server`);
  const url = urlOf(server, Boolean(tls.ca || tls.cert || tls.insecure));
  return { name: String(current), url, tls, authorization, namespace: textOf(context, 'namespace'), cluster, user };
}

/** YAML reads a name such as 2024 as a number. */
function entryNamed<T extends { readonly name: string }>(
  entries: readonly T[] | null | undefined,
  wanted: unknown,
): T | undefined {
  return entries?.find(({ name }) => String(name) === String(wanted));
}

/** As in client-go, `host:port` means HTTPS if there are settings for TLS. Credentials never go to plain HTTP by default. */
function urlOf(server: string, hasTls: boolean): string {
  const hasScheme = server.includes('://');
  if (!hasScheme && !hasTls) throw new Error(`its server "${server}" has no scheme: write https://${server}`);
  const url = hasScheme ? server : `https://${server}`;
  if (!URL.canParse(url)) throw new Error(`its server "${server}" is not a URL such as https://HOST:PORT`);
  return url;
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
  return readUserText(resolve(dirname(file), path));
}

/** A field is there as a file, or in base64 as NAME-data. */
function pemOf(file: string, fields: Fields, name: string): string | undefined {
  const data = textOf(fields, `${name}-data`);
  if (data === undefined) {
    const path = textOf(fields, name);
    return path && readBeside(file, path);
  }
  // A long value that was wrapped over several lines has spaces.
  const bytes = fromBase64(data.replaceAll(' ', ''));
  if (!bytes)
    throw new Error(`${name}-data is not base64: give the output of base64 -w0 FILE, or name the file in ${name}`);
  return decodeText(bytes);
}

/** Undefined for an empty field. The error does not quote the value, which can be a password. */
function textOf(fields: Fields, name: string): string | undefined {
  const value = fields[name] ?? '';
  if (typeof value !== 'string') throw new Error(`${name} is not a string: put its value in quotes`);
  return value || undefined;
}

/** As client-go: a token file takes precedence over a token, and tokens over a password. */
function authorizationOf(file: string, user: Fields): string | undefined {
  const tokenFile = textOf(user, 'tokenFile');
  const token = tokenFile ? readBeside(file, tokenFile) : textOf(user, 'token');
  if (token !== undefined) return `Bearer ${token.trim()}`;
  const username = textOf(user, 'username');
  return username && `Basic ${toBase64(utf8(`${username}:${textOf(user, 'password') ?? ''}`))}`;
}

import { objectKey } from '@trireme/api-machinery';
import { secrets, services } from '@trireme/schema/resources';
import type { Secret } from '@trireme/schema/types/core/v1';
import type { AuthServer, BasicAuth, ForwardAuth } from '../../access-policy.ts';
import type { RoutingView } from '../../routing-source.ts';
import { type Format, isReservedHeader, matching, objectName, oneLine, token } from '../annotation-reader.ts';
import { knownHash, parseAuthUrl, parseUsers } from '../login-formats.ts';
import { secretText } from '../secret-text.ts';
import { servicePortOf } from '../service-port-of.ts';
import type { Reports, SpecReader } from './spec-reader.ts';

export interface MiddlewareContext {
  /** That of the Middleware. */
  readonly namespace: string;
  readonly view: RoutingView;
  readonly reports: Reports;
}

const settableHeader: Format<string> = {
  expected: 'the name of a header that a login may set',
  parse: (text) => (isReservedHeader(text.toLowerCase()) ? undefined : token.parse(text)?.toLowerCase()),
};

export function readBasicAuth(
  spec: SpecReader,
  { namespace, view, reports }: MiddlewareContext,
): BasicAuth | undefined {
  const settings = {
    realm: spec.read('realm', oneLine) ?? 'traefik',
    keepsHeader: !spec.isOn('removeHeader'),
    userHeader: spec.read('headerField', settableHeader),
  };
  const name = spec.need('secret', objectName);
  if (name === undefined) return undefined;
  const secret = view.get(secrets, name, namespace);
  if (!secret) return void reports.reject(`secret "${namespace}/${name}" was not found`);
  const { users, isComplete } = usersOf(secret);
  const about = `secret "${objectKey(secret)}"`;
  if (users.length === 0) return void reports.reject(`${about} has no user with ${knownHash}, or has several keys`);
  if (!isComplete) reports.ignore(`users in ${about} without ${knownHash} cannot log in`);
  return { ...settings, users };
}

function usersOf(secret: Secret): ReturnType<typeof parseUsers> {
  const [name, password] = [secretText(secret, 'username'), secretText(secret, 'password')];
  if (secret.type === 'kubernetes.io/basic-auth')
    return { users: name && password ? [{ name, hash: `{PLAIN}${password}` }] : [], isComplete: true };
  const [key = '', ...others] = Object.keys(secret.data ?? {});
  return parseUsers(others.length > 0 ? [] : secretText(secret, key).split('\n'));
}

const plainUrl = matching(/^(https?:\/\/|\/)[!-#%-~]*$/, 'a URL in ASCII, without $');
const authUrl = {
  expected: 'of the form http(s)://HOST[:PORT]/PATH',
  parse: (text: string) => (/^https?:\/\/(?!\$)[!-~]+$/.test(text) ? parseAuthUrl(text) : undefined),
};

export function readForwardAuth(spec: SpecReader, context: MiddlewareContext): ForwardAuth | undefined {
  spec.skip('trustForwardHeader', 'maxResponseBodySize', 'maxBodySize');
  spec.ignore('headerField');
  const sentHeaders = spec.list('authRequestHeaders', token).map((name) => name.toLowerCase());
  const settings = {
    method: 'GET',
    signInUrl: spec.read('authSigninURL', plainUrl),
    requestRedirect: '',
    copiedHeaders: spec.list('authResponseHeaders', settableHeader),
    traefik: {
      sentHeaders: sentHeaders.length > 0 ? sentHeaders : undefined,
      cookies: spec.list('addAuthCookiesToResponse', token, 'ignore'),
      keepsLocation: spec.isOn('preserveLocationHeader'),
    },
  };
  const tls = spec.child('tls');
  const acceptsAny = tls.isOn('insecureSkipVerify');
  const url = spec.need('address', authUrl);
  const server = url && serverOf(url.host, url.port, context);
  if (!url || !server) return undefined;
  if (server.type === 'outside') tls.ignore('insecureSkipVerify');
  else if (url.usesTls && !acceptsAny)
    tls.reject('insecureSkipVerify', 'must be true, because the certificate of a Service is not verified');
  return { ...settings, server, usesTls: url.usesTls, target: url.target };
}

/** Traefik asks the DNS of the cluster, where a Service hides an outside host of the same name. */
function serverOf(host: string, port: number, context: MiddlewareContext): AuthServer | undefined {
  const { view, reports } = context;
  const [, name, namespace = context.namespace, suffix] =
    /^([\w-]+)(?:\.([\w-]+)(\.svc(?:\.cluster\.local\.?)?)?)?$/.exec(host) ?? [];
  if (!name || !(suffix || view.get(services, name, namespace))) return { type: 'outside', host, port };
  const found = servicePortOf({ service: { name, port: { number: port } } }, namespace, view);
  return 'problem' in found ? void reports.reject(found.problem) : { type: 'service', host, backend: found.port };
}

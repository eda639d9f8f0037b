import { services } from '@trireme/schema/resources';
import type { Ingress } from '@trireme/schema/types/networking/v1';
import type { AuthServer, ForwardAuth } from '../../access-policy.ts';
import {
  type AnnotationReader,
  isReservedHeader,
  listOf,
  oneOf,
  onOrOff,
  token,
  urlWithVariables,
} from '../annotation-reader.ts';
import { parseAuthUrl } from '../login-formats.ts';
import { servicePortOf } from '../service-port-of.ts';
import { readAuthSnippet } from './read-snippets.ts';

const hostVariable = /^\$\{?(host|http_host|best_http_host|server_name)\}?$/;
const serviceHost = /^([^.]+)\.([^.]+)(\.svc(?:\.cluster\.local)?)?\.?$/;
const tuning = [
  'cache-key',
  'cache-duration',
  'keepalive',
  'keepalive-requests',
  'keepalive-timeout',
  'keepalive-share-vars',
];

export function readForwardAuth(reader: AnnotationReader, ingress: Ingress): ForwardAuth | undefined {
  if (/^(|false|off|none)$/i.test(reader.peek('auth-url') ?? '')) return undefined;
  for (const name of tuning) reader.ignore(`auth-${name}`, 'the server of auth-url is asked about each request');
  reader.read('auth-always-set-cookie', onOrOff);
  // There is no global auth-url, and that of the Ingress would replace it.
  reader.read('enable-global-auth', onOrOff);
  const copiedHeaders = reader.read('auth-response-headers', listOf(token))?.map((name) => name.toLowerCase()) ?? [];
  const reserved = copiedHeaders.find(isReservedHeader);
  if (reserved) reader.reject('auth-response-headers', `the header ${reserved} cannot be copied`);
  const settings = {
    method: reader.read('auth-method', oneOf('GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS')) ?? 'GET',
    signInUrl: readSignInUrl(reader),
    requestRedirect: reader.read('auth-request-redirect', urlWithVariables) ?? '$request_uri',
    copiedHeaders,
    extraHeaders: readAuthSnippet(reader),
  };
  const url = reader.read('auth-url', urlWithVariables);
  if (url === undefined) return undefined;
  const parts = parseAuthUrl(url);
  if (!parts) return reader.reject('auth-url', `"${url}" is not of the form http(s)://HOST[:PORT]/PATH`);
  const { host, port, usesTls, target } = parts;
  const server = serverOf(reader, ingress, host, port, usesTls);
  return server && { ...settings, server, usesTls, target };
}

/** The URL of the request is added as a parameter, unless the annotation has that parameter. */
function readSignInUrl(reader: AnnotationReader): string | undefined {
  const parameter = reader.read('auth-signin-redirect-param', token) ?? 'rd';
  const url = reader.read('auth-signin', urlWithVariables);
  if (url === undefined || ['?', '&'].some((mark) => url.includes(`${mark}${parameter}=`))) return url;
  return `${url}${url.includes('?') ? '&' : '?'}${parameter}=$scheme://$http_host$escaped_request_uri`;
}

/**
 * Only the hosts of the Ingress itself are looked up in the data path's rules. Otherwise the author of another Ingress could
 * claim the name of an outside server, and answer in its place.
 */
function serverOf(
  reader: AnnotationReader,
  ingress: Ingress,
  host: string,
  port: number,
  usesTls: boolean,
): AuthServer | undefined {
  const isDefaultPort = port === (usesTls ? 443 : 80);
  if (host.startsWith('$')) {
    const { rules = [], defaultBackend } = ingress.spec;
    if (defaultBackend || rules.some((rule) => !rule.host || rule.host.startsWith('*')))
      return reader.reject(
        'auth-url',
        `with a wildcard, a rule for all hosts or a default backend, clients could choose ${host}`,
      );
    if (hostVariable.test(host) && isDefaultPort) return { type: 'own-host', host: undefined };
    return reader.reject('auth-url', 'the only variable that can name its server is $host, without a port');
  }
  if (isDefaultPort && ingress.spec.rules?.some((rule) => rule.host === host)) return { type: 'own-host', host };
  const [, name = '', namespace = '', suffix] = serviceHost.exec(host) ?? [];
  // 'example.com' could be a Service too, so the short form counts only for the namespace of the Ingress.
  const isOwn = namespace === ingress.metadata.namespace && reader.view.get(services, name, namespace);
  if (!suffix && !isOwn) return { type: 'outside', host, port };
  const found = servicePortOf({ service: { name, port: { number: port } } }, namespace, reader.view);
  return 'problem' in found ? reader.reject('auth-url', found.problem) : { type: 'service', host, backend: found.port };
}

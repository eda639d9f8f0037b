import type { ServicePort } from '@trireme/schema/types/core/v1';
import type { BackendTls, CookieAffinity } from '../../routing.ts';
import { type AnnotationReader, anyText, hostName, oneOf, onOrOff, token, wholeNumber } from '../annotation-reader.ts';
import { findReferenced, serverstransports } from './kinds.ts';
import { reportsFor } from './read-router.ts';
import { readSpec, type SpecReader } from './spec-reader.ts';

/** The meaning of the annotations `service.*` of a Service, for one of its ports. */
export function readService(reader: AnnotationReader, port: ServicePort | undefined, isForTraefik: boolean) {
  const looksSecure = isForTraefik && (port?.port === 443 || port?.name?.startsWith('https'));
  const scheme =
    reader.read('service.serversscheme', oneOf('http', 'https', 'h2c')) ?? (looksSecure ? 'https' : 'http');
  const tls = readTransport(reader.guarding('verified TLS to the pod'));
  reader.read('service.passhostheader', oneOf('true'));
  return {
    protocol: scheme === 'h2c' ? scheme : undefined,
    tls: scheme === 'https' ? tls : undefined,
    affinity: readSticky(reader),
  };
}

function readTransport(reader: AnnotationReader): BackendTls | undefined {
  const name = 'service.serverstransport';
  const reference = reader.read(name, anyText);
  if (reference === undefined) return {};
  const found = findReferenced(serverstransports, reference, reader.view);
  return typeof found === 'string'
    ? reader.reject(name, found)
    : readSpec(found, reportsFor(reader, name), readServersTransport);
}

export function readServersTransport(spec: SpecReader): BackendTls {
  spec.skip('disableHTTP2');
  spec.ignore('forwardingTimeouts', 'maxIdleConnsPerHost');
  const name = spec.read('serverName', hostName);
  const verify = spec.isOn('insecureSkipVerify') ? undefined : { ca: undefined, maxIntermediates: 10 };
  return { name, sendsName: name !== undefined, verify };
}

function readSticky(reader: AnnotationReader): CookieAffinity | undefined {
  const cookie = 'service.sticky.cookie';
  if (!(reader.read(cookie, onOrOff) ?? reader.peek(`${cookie}.name`))) return undefined;
  reader.read(`${cookie}.httponly`, oneOf('true'));
  const sameSite = reader.read(`${cookie}.samesite`, oneOf('None', 'Lax', 'Strict'));
  const maxAge = reader.read(`${cookie}.maxage`, wholeNumber);
  return {
    name: reader.read(`${cookie}.name`, token) ?? `_${reader.object.metadata.name}`,
    path: '/',
    attributes: [...(maxAge ? [`Max-Age=${maxAge}`] : []), ...(sameSite ? [`SameSite=${sameSite}`] : [])],
    isAlwaysSecure: reader.read(`${cookie}.secure`, onOrOff) ?? false,
  };
}

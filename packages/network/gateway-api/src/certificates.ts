import { decodeText, emptyBytes, fromBase64, fromUtf8 } from '@trireme/base';
import type { RoutingView } from '@trireme/http-routing';
import type { ApiObject } from '@trireme/schema';
import { configmaps, secrets } from '@trireme/schema/resources';
import { type Finding, fine, problem } from './finding.ts';
import type { Gateway, Listener } from './kinds/gateway.ts';
import type { Reference } from './kinds/shared.ts';
import { isPermitted, namespaceOf, notPermitted, referenceText } from './references.ts';

/** In PEM. */
export interface KeyPair {
  readonly certificate: string;
  readonly key: string;
}

export interface Certificates {
  /** The usable certificates, even if other certificates of the listener are invalid. */
  readonly pairs: readonly KeyPair[];
  readonly finding: Finding;
}

const resolved = fine('ResolvedRefs');

/** Reads the certificates of a listener that ends TLS. `owner` is its Gateway or its ListenerSet. */
export function certificatesOf(view: RoutingView, owner: ApiObject, listener: Listener): Certificates {
  const invalid = 'InvalidCertificateRef';
  const references = listener.tls?.certificateRefs ?? [];
  if (references.length === 0) {
    return { pairs: [], finding: problem(invalid, 'tls.certificateRefs must name a Secret of type kubernetes.io/tls') };
  }
  const read = references.map((reference) => readPair(view, owner, reference, invalid));
  const finding = read.find((one): one is Finding => 'reason' in one) ?? resolved;
  return { pairs: read.filter((one): one is KeyPair => 'key' in one), finding };
}

/** The certificate that a Gateway shows to endpoints. */
export function clientCertificateOf(view: RoutingView, gateway: Gateway): KeyPair | Finding | undefined {
  const reference = gateway.spec.tls?.backend?.clientCertificateRef;
  return reference && readPair(view, gateway, reference, 'InvalidClientCertificateRef');
}

export interface Authorities {
  /** In PEM: the usable CAs, even if other references are invalid. '' if there are none. */
  readonly ca: string;
  readonly finding: Finding;
}

/** Reads the key ca.crt of ConfigMaps and Secrets. `invalidKind` is the reason for a reference to another kind. */
export function authoritiesOf(
  view: RoutingView,
  from: ApiObject,
  references: readonly Reference[],
  invalidKind: string,
): Authorities {
  const read = references.map((reference): string | Finding => {
    const { group, kind, name } = reference;
    const what = referenceText(from, reference);
    if (group !== '' || (kind !== 'ConfigMap' && kind !== 'Secret'))
      return problem(invalidKind, `${what} is neither a ConfigMap nor a Secret`);
    if (!isPermitted(view, from, reference)) return notPermitted(what);
    const namespace = namespaceOf(from, reference);
    const found = kind === 'Secret' ? view.get(secrets, name, namespace) : view.get(configmaps, name, namespace);
    if (!found) return problem('InvalidCACertificateRef', `${what} does not exist`);
    const { 'ca.crt': value = '' } = found.data ?? {};
    const pem = kind === 'Secret' ? textOf(value) : value;
    return hasBlock(pem, 'CERTIFICATE')
      ? pem
      : problem('InvalidCACertificateRef', `${what} has no certificate in ca.crt`);
  });
  const ca = read.filter((one) => typeof one === 'string').join('\n');
  return { ca, finding: read.find((one) => typeof one !== 'string') ?? resolved };
}

function readPair(view: RoutingView, owner: ApiObject, reference: Reference, invalid: string): KeyPair | Finding {
  const what = referenceText(owner, reference);
  if (reference.group !== '' || reference.kind !== 'Secret') return problem(invalid, `${what} is not a Secret`);
  if (!isPermitted(view, owner, reference)) return notPermitted(what);
  const data = view.get(secrets, reference.name, namespaceOf(owner, reference))?.data;
  if (!data) return problem(invalid, `${what} does not exist`);
  const [certificate, key] = [textOf(data['tls.crt']), textOf(data['tls.key'])];
  if (!hasBlock(certificate, 'CERTIFICATE')) return problem(invalid, `${what} has no certificate in tls.crt`);
  if (!hasBlock(key, '(?:[A-Z]+ )?PRIVATE KEY')) return problem(invalid, `${what} has no private key in tls.key`);
  return { certificate, key };
}

function textOf(base64 = ''): string {
  return decodeText(fromUtf8(fromBase64(base64) ?? emptyBytes));
}

function hasBlock(pem: string, label: string): boolean {
  return new RegExp(`-----BEGIN ${label}-----[A-Za-z0-9+/=\\s]+-----END ${label}-----`).test(pem);
}

/** OpenSSL's default. The Gateway API has no field for it. */
export const maxIntermediates = 100;

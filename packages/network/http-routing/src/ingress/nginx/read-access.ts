import { objectKey } from '@trireme/api-machinery';
import type { Ingress } from '@trireme/schema/types/networking/v1';
import type { AccessPolicy, BasicAuth, ClientCertificatePolicy, RateLimits } from '../../access-policy.ts';
import {
  type AnnotationReader,
  addressRange,
  expression,
  listOf,
  oneLine,
  oneOf,
  onOrOff,
  urlWithVariables,
  wholeNumber,
} from '../annotation-reader.ts';
import { knownHash, parseUsers } from '../login-formats.ts';
import { secretText } from '../secret-text.ts';
import { readForwardAuth } from './read-forward-auth.ts';

/** Undefined if the Ingress restricts no client. The result is incomplete if the reader has reported a guard. */
export function readAccess(reader: AnnotationReader, ingress: Ingress): AccessPolicy | undefined {
  const filter = reader.guarding('an address filter');
  const allowedRanges = filter.items('allowlist-source-range', addressRange);
  const older = filter.items('whitelist-source-range', addressRange);
  if (allowedRanges && older && allowedRanges.join() !== older.join())
    filter.reject('whitelist-source-range', 'allowlist-source-range has other ranges');
  const allowed = allowedRanges ?? older;
  const parts = {
    // The solvers of cert-manager allow all addresses, to undo a filter of the whole controller.
    allowedRanges: ['0.0.0.0/0', '::/0'].every((range) => allowed?.includes(range)) ? undefined : allowed,
    deniedRanges: filter.read('denylist-source-range', listOf(addressRange)),
    basicAuth: readBasicAuth(reader.guarding('a login')),
    forwardAuth: readForwardAuth(reader.guarding('a login'), ingress),
    clientCertificate: readClientCertificate(reader.guarding('a client certificate', 'host')),
  };
  const needsOnlyOne = reader.read('satisfy', oneOf('all', 'any')) === 'any';
  return Object.values(parts).some((part) => part !== undefined) ? { ...parts, needsOnlyOne } : undefined;
}

function readBasicAuth(reader: AnnotationReader): BasicAuth | undefined {
  if (reader.peek('auth-type')?.toLowerCase() !== 'basic') return undefined;
  reader.read('auth-type', oneOf('basic'));
  const realm = reader.read('auth-realm', oneLine) ?? '';
  const isMap = reader.read('auth-secret-type', oneOf('auth-file', 'auth-map')) === 'auth-map';
  if (!reader.peek('auth-secret')) return reader.reject('auth-type', 'auth-secret is missing');
  const secret = reader.secret('auth-secret');
  if (!secret) return undefined;
  const lines = isMap
    ? Object.keys(secret.data ?? {}).map((name) => `${name}:${secretText(secret, name)}`)
    : secretText(secret, 'auth').split('\n');
  const { users, isComplete } = parseUsers(lines);
  // The messages name no user, because the author of an Ingress may lack the right to read the Secret.
  const about = `secret "${objectKey(secret)}"`;
  if (users.length === 0)
    return reader.reject('auth-secret', `${about} has no user with ${knownHash}${isMap ? '' : ' in its key "auth"'}`);
  if (!isComplete) reader.ignore('auth-secret', `users in ${about} without ${knownHash} cannot log in`);
  return { realm, users };
}

const modes = { on: 'required', optional: 'optional', optional_no_ca: 'unchecked' } as const;

function readClientCertificate(reader: AnnotationReader): ClientCertificatePolicy | undefined {
  if (!reader.peek('auth-tls-secret') || reader.peek('auth-tls-verify-client')?.toLowerCase() === 'off')
    return undefined;
  const settings = {
    mode: modes[reader.read('auth-tls-verify-client', oneOf('on', 'optional', 'optional_no_ca')) ?? 'on'],
    maxIntermediates: reader.read('auth-tls-verify-depth', wholeNumber) ?? 1,
    subjectPattern: reader.read('auth-tls-match-cn', expression),
    errorUrl: reader.read('auth-tls-error-page', urlWithVariables),
    passesCertificate: reader.read('auth-tls-pass-certificate-to-upstream', onOrOff) ?? false,
  };
  const secret = reader.secret('auth-tls-secret');
  if (!secret) return undefined;
  const [ca, crl] = [secretText(secret, 'ca.crt'), secretText(secret, 'ca.crl')];
  const lacks = (what: string) => reader.reject('auth-tls-secret', `secret "${objectKey(secret)}" has no ${what}`);
  if (!ca.includes('BEGIN CERTIFICATE-----')) return lacks('certificate in PEM in its key "ca.crt"');
  if (crl && !crl.includes('BEGIN X509 CRL-----')) return lacks('revocation list in PEM in its key "ca.crl"');
  return { ...settings, trust: { ca, crl: crl || undefined } };
}

export function readRateLimits(settings: AnnotationReader): RateLimits | undefined {
  const reader = settings.guarding('a rate limit');
  const multiplier = reader.read('limit-burst-multiplier', wholeNumber) || 5;
  const rate = (name: string, seconds: number): RateLimits['rates'] => {
    const count = reader.read(name, wholeNumber);
    return count ? [{ perSecond: count / seconds, burst: count * multiplier }] : [];
  };
  const rates = [...rate('limit-rps', 1), ...rate('limit-rpm', 60)];
  const maxOpenRequests = reader.read('limit-connections', wholeNumber) || undefined;
  const exemptRanges = ['limit-allowlist', 'limit-whitelist'].flatMap(
    (name) => settings.items(name, addressRange) ?? [],
  );
  return rates.length > 0 || maxOpenRequests ? { rates, maxOpenRequests, exemptRanges } : undefined;
}

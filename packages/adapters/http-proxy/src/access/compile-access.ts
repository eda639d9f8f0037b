import {
  type AccessPolicy,
  type ClientCertificatePolicy,
  compileRanges,
  compileSearch,
  type RequestVariables,
  withVariables,
} from '@trireme/http-routing';
import type { Fields } from '@trireme/http1';
import type { Login, OwnAnswer } from '../action.ts';
import type { ClientPlace } from '../client/client-stream.ts';
import { withHyphens } from '../forwarded-fields.ts';
import { trustKey } from './client-certificate.ts';

/** The synchronous checks of an access policy. */
export interface CompiledAccess {
  /** Undefined if the client has the certificate that it needs. */
  checkCertificate(place: ClientPlace, variables: RequestVariables): OwnAnswer | undefined;
  /** The refusal of an address, or the login that remains to be checked. */
  checkAddress(variables: RequestVariables): OwnAnswer | Login | undefined;
  /** Replaces the headers about the client's certificate. */
  withCertificate(fields: Fields, place: ClientPlace): Fields;
}

const forbidden: OwnAnswer = { type: 'answer', status: 403, text: 'access is denied' };
/** Browsers send the request again on a new connection (RFC 9110, 15.5.20). */
const misdirected: OwnAnswer = {
  type: 'answer',
  status: 421,
  text: 'this host checks client certificates, so the TLS handshake must name it',
};

export function compileAccess(access: AccessPolicy): CompiledAccess {
  const { allowedRanges, deniedRanges, clientCertificate, needsOnlyOne } = access;
  const isAllowed = allowedRanges && compileRanges(allowedRanges);
  const isDenied = deniedRanges && compileRanges(deniedRanges);
  const hasLogin = Boolean(access.basicAuth ?? access.forwardAuth);
  return {
    checkCertificate: clientCertificate ? compileCertificateCheck(clientCertificate) : () => undefined,
    checkAddress(variables) {
      const { address } = variables;
      const passes = (!isDenied || isDenied(address) === false) && (!isAllowed || isAllowed(address) === true);
      if (!passes && !(needsOnlyOne && hasLogin)) return forbidden;
      const isWaived = Boolean(needsOnlyOne && isAllowed && passes);
      return hasLogin ? { type: 'login', access, variables, isWaived } : undefined;
    },
    withCertificate(fields, place) {
      if (!clientCertificate) return fields;
      const kept = fields.filter(([name]) => !withHyphens(name).startsWith('ssl-client-'));
      const given = place.handshake?.certificate;
      if (!given) return [...kept, ['ssl-client-verify', 'NONE']];
      const problem = problemOf(place, clientCertificate);
      return [
        ...kept,
        ['ssl-client-verify', problem ? `FAILED:${problem}` : 'SUCCESS'],
        ['ssl-client-subject-dn', given.subject],
        ['ssl-client-issuer-dn', given.issuer],
        ...(clientCertificate.passesCertificate ? [['ssl-client-cert', encodeURIComponent(given.pem)] as const] : []),
      ];
    },
  };
}

function compileCertificateCheck(policy: ClientCertificatePolicy): CompiledAccess['checkCertificate'] {
  const { mode, errorUrl, subjectPattern } = policy;
  const trust = trustKey(policy.trust);
  const isWanted = subjectPattern === undefined ? () => true : compileSearch(subjectPattern);
  return (place, variables) => {
    if (place.scheme === 'http') return { type: 'answer', status: 400, text: 'a client certificate needs HTTPS' };
    if (place.handshake?.trust !== trust) return misdirected;
    const given = place.handshake.certificate;
    const problem = problemOf(place, policy);
    if (given ? problem && mode !== 'unchecked' : mode === 'required') {
      const text = given ? `the client certificate is not valid: ${problem}` : 'a client certificate is required';
      if (errorUrl === undefined) return { type: 'answer', status: 400, text };
      return { type: 'answer', status: 302, text, fields: [['location', withVariables(errorUrl, variables)]] };
    }
    // Anybody can write any subject into an invalid certificate.
    return isWanted(given && !problem ? given.subject : '') ? undefined : forbidden;
  };
}

function problemOf({ handshake }: ClientPlace, { maxIntermediates }: ClientCertificatePolicy): string | undefined {
  const { problem, intermediates = 0 } = handshake?.certificate ?? {};
  return problem ?? (intermediates > maxIntermediates ? 'CERT_CHAIN_TOO_LONG' : undefined);
}

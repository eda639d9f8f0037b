export const acmePath = '/.well-known/acme-challenge';

/** True for the path of a rule that serves only the HTTP-01 challenges of an ACME server (RFC 8555, 8.3). */
export function isChallengePath(path: string | undefined): boolean {
  return path?.startsWith(acmePath) === true && /^(\/[\w-]*)?$/.test(path.slice(acmePath.length));
}

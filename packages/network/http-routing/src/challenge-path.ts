export const acmePath = '/.well-known/acme-challenge';

/** True for a path, of a rule or a request, that leads only to the HTTP-01 challenges of an ACME server (RFC 8555, 8.3). */
export function isChallengePath(path: string | undefined): boolean {
  return path?.startsWith(acmePath) === true && /^(\/[\w-]{0,255})?$/.test(path.slice(acmePath.length));
}

/**
 * Bootstrap tokens, as the API server and the controllers read them from Secrets.
 * https://kubernetes.io/docs/reference/access-authn-authz/bootstrap-tokens/
 *
 * @example
 * import { bootstrapTokenOf } from '@trireme/rules/tokens';
 *
 * const hasExpired = (bootstrapTokenOf(secret)?.expiresMs ?? 0) <= nowMs;
 */
export { bootstrapTokenOf, secretField } from './bootstrap-token.ts';

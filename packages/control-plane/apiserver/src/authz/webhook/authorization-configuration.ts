import { flag, listOf, record, text } from '@trireme/schema/terms';

/**
 * AuthorizationConfiguration of apiserver.config.k8s.io/v1, the file of `--authorization-config`.
 * https://kubernetes.io/docs/reference/access-authn-authz/authorization/#using-configuration-file-for-authorization
 */
export interface AuthorizationConfiguration {
  /** Asked in this order, until one allows or denies the request. */
  readonly authorizers?: readonly AuthorizerConfiguration[];
}

export interface AuthorizerConfiguration {
  readonly type?: string;
  readonly name?: string;
  readonly webhook?: WebhookConfiguration;
}

/** Durations are texts like '5m' or '30s'. */
export interface WebhookConfiguration {
  readonly timeout?: string;
  /** Default 5m. */
  readonly authorizedTTL?: string;
  readonly cacheAuthorizedRequests?: boolean;
  /** Default 30s. */
  readonly unauthorizedTTL?: string;
  readonly cacheUnauthorizedRequests?: boolean;
  readonly subjectAccessReviewVersion?: string;
  readonly matchConditionSubjectAccessReviewVersion?: string;
  /** What a failure of the webhook means. */
  readonly failurePolicy?: string;
  readonly connectionInfo?: { readonly type?: string; readonly kubeConfigFile?: string };
  readonly matchConditions?: readonly { readonly expression?: string }[];
}

/** The form of the file. `validateAuthorization` checks the content. */
export const authorizationSchema = record({
  apiVersion: text,
  kind: text,
  authorizers: listOf(
    record({
      type: text,
      name: text,
      webhook: record({
        timeout: text,
        authorizedTTL: text,
        cacheAuthorizedRequests: flag,
        unauthorizedTTL: text,
        cacheUnauthorizedRequests: flag,
        subjectAccessReviewVersion: text,
        matchConditionSubjectAccessReviewVersion: text,
        failurePolicy: text,
        connectionInfo: record({ type: text, kubeConfigFile: text }),
        matchConditions: listOf(record({ expression: text })),
      }),
    }),
  ),
});

/**
 * A Kubernetes API server as a function from requests to responses. All its state is in a `Kv`. It has no sockets,
 * clocks or random numbers of its own, so it runs under virtual time in one process as well as behind HTTPS.
 *
 * @example
 * import { builtinKinds } from '@trireme/kinds';
 * import { createApiServer, createDirectTransport } from '@trireme/apiserver';
 * import { builtinTypes } from '@trireme/schema';
 *
 * const server = createApiServer({ kv, time, random, logger, kinds: builtinKinds, types: builtinTypes, auth: {} });
 * const admin = { address: 'local', certificate: { commonName: 'admin', organizations: ['system:masters'], fingerprint: '' } };
 * const transport = createDirectTransport(server.handler, admin);
 * const response = await transport.request({ method: 'GET', path: '/api/v1/namespaces', headers: {} });
 */

export { type AdmissionControl, admissionPluginNames } from './admission/admission-control.ts';
export { parsePluginConfigurations } from './admission/builtin-admission.ts';
export { answerEvaluation, type EvaluateElsewhere } from './admission/policies/evaluator.ts';
export type { WebhookUsers } from './admission/webhooks/webhook-credentials.ts';
export { type FrontProxy, frontProxyName } from './aggregation/front-proxy.ts';
export type { ApiServer, ApiServerDeps } from './api-server.ts';
export type { AuditEvent, AuditSink } from './audit/audit-event.ts';
export type { AuditPolicy } from './audit/audit-policy.ts';
export type { Audit } from './audit/auditor.ts';
export { type BufferedSink, type BufferLimits, createBufferedSink } from './audit/buffered-sink.ts';
export { defaultAuditPolicy } from './audit/default-policy.ts';
export { legacyLine } from './audit/legacy-line.ts';
export { readAuditPolicy } from './audit/read-audit-policy.ts';
export type { RecordRequest } from './audit/record-request.ts';
export { createWebhookDelivery } from './audit/webhook-delivery.ts';
export { type AuthenticationConfiguration, authenticationSchema } from './auth/jwt/authentication-configuration.ts';
export type { AuthenticationSettings } from './auth/jwt/review-jwts.ts';
export { validateAuthentication } from './auth/jwt/validate-authentication.ts';
export type { RequestHeaderSettings } from './auth/request-header-authenticator.ts';
export type { TokenSigner } from './auth/token-signer.ts';
export type { TokenWebhook } from './auth/token-webhook.ts';
export { type AuthorizationSettings, defaultAuthorization } from './authz/configured-authorizer.ts';
export { breakdown as singlePermissions, covers as rulesCover } from './authz/policy-rules.ts';
export {
  type AuthorizationConfiguration,
  type AuthorizerConfiguration,
  authorizationSchema,
} from './authz/webhook/authorization-configuration.ts';
export { authorizerTypes, validateAuthorization } from './authz/webhook/validate-authorization.ts';
export { importObjects } from './bootstrap/import-objects.ts';
export { livingMembers, type MemberAddress } from './bootstrap/member-endpoints.ts';
export { defaultRbacObjects } from './bootstrap/rbac-objects.ts';
export { parseRuntimeConfig } from './catalogue/runtime-config.ts';
export { createApiServer } from './create-api-server.ts';
export { createDirectTransport, createStreamPair } from './direct-transport.ts';
export { clusterKeyName } from './encryption/cluster-keys.ts';
export type { EncryptionControl, EncryptionStatus } from './encryption/control-encryption.ts';
export { type EncryptionOptions, encryptStore } from './encryption/encrypt-store.ts';
export type { EncryptionConfiguration } from './encryption/encryption-configuration.ts';
export { keepEncrypted } from './encryption/keep-encrypted.ts';
export { readEncryptionConfiguration } from './encryption/read-encryption-configuration.ts';
export { writeKeyRecord } from './encryption/store-encryption.ts';
export type { FlowControlOptions } from './flow-control/flow-control.ts';
export type { HistoryOptions } from './history/open-history.ts';
export type { NodeDialer, StartTls } from './node-dialer.ts';
export { answerCheck, type CheckElsewhere } from './registry/check-object.ts';
export { parseRequestInfo } from './request/request-info.ts';
export { registryPrefix } from './store/keys.ts';
export { ObjectFeed } from './store/object-feed.ts';
export type { WebhookCredentials, WebhookServer } from './webhook/webhook-client.ts';

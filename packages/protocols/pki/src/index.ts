/**
 * Certificate authorities (CAs), certificates, signing requests and kubeconfigs of a cluster. Keys are P-256 for TLS, and RSA for
 * service account tokens.
 *
 * @example
 * import { createCa, issue } from '@trireme/pki';
 *
 * const nowMs = Date.now();
 * const ca = await createCa({ subject: { commonName: 'my cluster' }, validDays: 3650, nowMs });
 * const admin = await issue(ca, {
 *   subject: { commonName: 'kubernetes-admin', organizations: ['system:masters'] },
 *   usages: ['client'],
 *   validDays: 365,
 *   nowMs,
 * });
 * console.log(admin.certificatePem);
 */
export {
  type Ca,
  certify,
  createCa,
  crossSign,
  type Issued,
  type IssueOptions,
  issue,
} from './certificate.ts';
export { createCertificateIssuer, type IssuerCas } from './certificate-issuer.ts';
export { deriveKeyPair, generateKeyPair, type KeyPair, publicKeyOf } from './keys.ts';
export { type KubeconfigOptions, kubeconfig } from './kubeconfig.ts';
export { createPodCertificates, createPodKey } from './pod-certificates.ts';
export { createSigningRequest, readSigningRequest, type SigningRequest } from './request.ts';
export type { AlternativeNames, Subject } from './subject.ts';

/**
 * Runs membership behind ports, on a real machine or in a simulation: finds a member's identity, serves the member API, and
 * keeps secrets and certificates current.
 *
 * @example
 * const backups: MemberRoute = { path: '/trireme/v1/backups', answer: async () => json(await listBackups()) };
 * const handler = serveMembership(deps, [backups], kubernetesApi, signal);
 */

export {
  type FindingTransport,
  findMembersRoute,
  findMovedPeers,
  hostOf,
  urlAt,
} from './addresses/find-moved-peers.ts';
export { keepPeerUrls } from './addresses/keep-peer-urls.ts';
export { joinRoutes } from './api/join-routes.ts';
export { withMemberApi } from './api/member-api.ts';
export type { MemberRequest } from './api/member-route.ts';
export { json, type MemberRoute, readJson, text } from './api/member-route.ts';
export { serveMembership } from './api/serve-membership.ts';
export { createFrontProxy, publishCas } from './certificates/front-proxy.ts';
export { kubeletBundle, kubeletCa } from './certificates/kubelet-ca.ts';
export {
  apiSigning,
  type CertificateDeps,
  ensureCertificate,
  peerCertificate,
  renewedCertificate,
} from './certificates/renewed-certificate.ts';
export { checkSameCluster } from './join/check-same-cluster.ts';
export { followMembers } from './join/follow-members.ts';
export { identify } from './join/identify.ts';
export { type JoinDeps, join } from './join/join-client.ts';
export type { CertificateFiles, CertificateSpec, ConnectToMembers, MemberFiles, Pki } from './ports.ts';
export { publishSettings, settingsKey } from './publish-settings.ts';
export { driveRotation } from './secrets/drive-rotation.ts';
export { dropOldEncryptionKey } from './secrets/encryption-key.ts';
export { type ChangeableSecrets, type HeldSecrets, holdSecrets } from './secrets/held-secrets.ts';
export { changeSecrets, followSharedSecrets, type SharedSecrets } from './secrets/shared-secrets.ts';

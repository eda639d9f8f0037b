/** The ports of membership on a real machine: a member's files, X.509, HTTPS, and tokens from files. */

export { clearStartNote as clearNextStart } from '@trireme/etcd-server/start-note';
export { certificateIssuer } from './certificate-issuer.ts';
export { connectToMembers, probe } from './connect.ts';
export {
  adoptedObjectsFile,
  certificateFiles,
  memberKubeconfig,
  memberProcessTable,
  memberRecordFile,
  readMemberRecord,
  readNextStart,
  readSecrets,
  writeMemberRecord,
  writeNextStart,
  writeSecrets,
} from './member-files.ts';
export { podCas } from './pod-cas.ts';
export { hideToken, readOptionalToken, readToken, type TokenSource } from './read-token.ts';
export { createRsaTokenSigner, rsaTokenSignerOf } from './rsa-token-signer.ts';
export { createSecrets, nodeKeyOf, systemPki } from './system-pki.ts';

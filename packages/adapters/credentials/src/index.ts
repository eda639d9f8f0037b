/**
 * Credentials in files: reads and writes kubeconfigs, runs their credential plugins, and keeps certificates valid.
 */

export { certificateDays, certificateServes, renewalMs, writeCertificate } from './certificates.ts';
export { pluginCredentials } from './credential-plugin.ts';
export {
  type KubeconfigContext,
  openKubeconfig,
  readContext,
  readUser,
  type UserCredentials,
} from './kubeconfig-context.ts';
export {
  type AdminAccess,
  accessTo,
  type EntryNames,
  otherContext,
  withCluster,
  withoutCluster,
} from './kubeconfig-entries.ts';
export { changeKubeconfig, ensureAccess, ensureKubeconfig, loadKubeconfig, readKubeconfig } from './kubeconfig-file.ts';

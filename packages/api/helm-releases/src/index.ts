/**
 * Helm's releases, from the metadata of their records. `@trireme/helm-releases/host` lists them and reads their content.
 *
 * @example
 * import { releasesOf, rollbackCommand, rollbackTarget } from '@trireme/helm-releases';
 *
 * for (const release of releasesOf(secrets)) {
 *   const target = rollbackTarget(release);
 *   if (release.latest.status === 'failed' && target) console.log(rollbackCommand(target)); // helm rollback shop 1 -n shop
 * }
 */
export { maskValues } from './mask-values.ts';
export {
  helmCommand,
  isHook,
  isPending,
  isUninstalled,
  parseRecordName,
  type Release,
  type ReleaseName,
  type Revision,
  type RevisionContent,
  recordResources,
  recordSelector,
  releaseOfObject,
  releasesOf,
  releaseType,
  revisionOf,
  rollbackCommand,
  rollbackTarget,
} from './release.ts';

import type { Edit, PlantedBug } from './plant.ts';

const schedule = 'control-plane/backup-schedule/src/host';
const judge = 'operations/status/src/judge/judge.ts';
const decideVolume = 'node/kubelet/src/volumes/decide-volume.ts';

function bug(name: string, breaks: string, checker: string, ...edits: readonly Edit[]): PlantedBug {
  return { name, breaks, checker, directory: 'packages', edits };
}

/** Each loses data, or hides its loss. */
export const backupBugs: readonly PlantedBug[] = [
  bug(
    'repository-per-machine',
    'only a server with the flag knows the repository, and a volume without a copy is created again',
    'no-empty-start',
    {
      file: `${schedule}/keeper.ts`,
      find: 'access: async () => backups.inForce().repository &&',
      replace: 'access: async () => backups.flags().repository &&',
    },
    { file: decideVolume, find: 'hasNoCopy && isUnused(facts)', replace: 'hasNoCopy' },
  ),
  bug(
    'path-from-the-object',
    "after a move of the node's data, the kubelet creates the former path",
    'no-empty-start',
    {
      file: 'node/kubelet/src/host/volumes/claim-path.ts',
      find: 'const path = builtIn ?? spec.local.path;',
      replace: 'const path = spec.local.path; await files.makeDirectory(path);',
    },
  ),
  bug('emptied-directory-used', 'a pod starts on a directory whose files were deleted', 'no-empty-start', {
    file: decideVolume,
    find: 'directory.isEmpty && marker.hasFiles && !facts.isMounted',
    replace: 'false',
  }),
  bug(
    'undelete-without-data',
    'the pod of a claim that `undelete` brings back starts on a new volume',
    'no-empty-start',
    {
      file: 'observability/history-client/src/undelete/lost-data.ts',
      find: 'if (facts?.canFillVolumes)',
      replace: 'if (false)',
    },
  ),
  bug(
    'latest-of-any-volume',
    '`restore-claim` takes the copy of the new volume of a claim that was deleted',
    'latest-is-newest',
    {
      file: 'api/rules/src/volumes/claim-copies.ts',
      find: 'if (!other && isWhole(copy))',
      replace: 'if (isWhole(copy))',
    },
  ),
  bug(
    'latest-by-upload',
    'a server without a majority saves its stale data, and "latest" is the last upload',
    'latest-is-newest',
    {
      file: `${schedule}/steps.ts`,
      find: 'await backups.store.confirm().catch(fail);',
      replace: 'return backups.setup.current();',
    },
    {
      file: `${schedule}/choose-latest.ts`,
      find: 'const top = placed.at(-1);',
      replace: 'const top = { copy: backups.at(-1) };',
    },
  ),
  bug('incomplete-copy-counts', 'a copy that lacks an unreadable file is restored', 'copies-are-whole', {
    file: 'adapters/restic/src/snapshots.ts',
    find: 'return { ...snapshot, isIncomplete: true };',
    replace: 'return { ...snapshot, sizeBytes: 1 };',
  }),
  bug('dead-lock-stays', 'the lock of a prune that died stops all later copies', 'remedies-heal', {
    file: 'adapters/restic/src/create-restic.ts',
    find: "if (!hasCode(error, 'locked')) throw error;",
    replace: 'throw error;',
  }),
  bug('recover-keeps-revision', '`recover` goes on below revisions that the lost members gave out', 'revisions-grow', {
    file: 'operations/backup/src/engine/plan-recovery.ts',
    find: "{ type: 'recover', survivor, raise }",
    replace: "{ type: 'recover', survivor, raise: {} }",
  }),
  bug(
    'missing-repository-created',
    'a server creates a repository in the mount point of the real one',
    'one-repository',
    {
      file: `${schedule}/open-repository.ts`,
      find: 'id === undefined && createOn === backups.member',
      replace: 'true',
    },
  ),
  bug('status-blind-to-copies', '`status` does not judge the copies of claims', 'risk-is-shown', {
    file: judge,
    find: '  checkClaims,\n',
    replace: '',
  }),
  bug('status-blind-to-losses', '`status` does not show that a volume has lost data', 'risk-is-shown', {
    file: judge,
    find: '  checkVolumes,\n',
    replace: '',
  }),
];

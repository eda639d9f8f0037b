import { getOwn } from '@trireme/base';
import type { NodeFiles, NodePrograms } from '@trireme/ports';
import { hexHash } from '@trireme/rules/volumes';

/** `no-quotas`: the file system at `mountPoint` does not enforce project quotas. `too-large`: it is not larger than the limit. */
export type QuotaResult =
  | { readonly type: 'limited' | 'unlimited' | 'too-large' }
  | { readonly type: 'no-quotas'; readonly mountPoint: string; readonly fsType: string };

/**
 * Limits directories with the project quotas of XFS and ext4. The kernel reports the limit of such a directory as the size of its
 * file system, so each result is measured, and nothing is stored.
 */
export interface ProjectQuotas {
  /** Without `sizeBytes`, removes the limit. Throws if the directory does not have the wanted limit afterwards. */
  set(directory: string, sizeBytes?: number): Promise<QuotaResult>;
}

/** The largest block of these file systems. The kernel rounds limits to blocks. */
const blockBytes = 65_536;

/** Both programs work on both file systems. */
const packages: Readonly<Record<string, string>> = {
  xfs_quota: 'the package xfsprogs',
  chattr: 'the package e2fsprogs',
};

export function createProjectQuotas(files: NodeFiles, programs: NodePrograms): ProjectQuotas {
  const totalOf = async (path: string): Promise<number> => (await files.spaceOf?.(path))?.totalBytes ?? 0;
  const run = async (program: string, args: readonly string[]): Promise<string> => {
    const { code, stdout, stderr } = await programs.run(program, args);
    if (code === 127)
      throw new Error(`the node lacks the program ${program}. Install ${getOwn(packages, program) ?? 'it'}`);
    // A running pod can remove files while find visits them.
    const lines = stderr.trim().split('\n');
    const problem = lines.find((line) => program !== 'find' || !line.includes('No such file or directory'));
    if (code === 0 || problem === undefined) return stdout;
    throw new Error(`${program} failed: exit status ${code}: ${problem}`);
  };
  /** xfs_quota has a command for this, but it fails for files on ext4, and for paths with spaces. */
  const assign = async (directory: string, project: number): Promise<void> => {
    const id = ['-p', String(project)];
    await run('chattr', [...id, '+P', directory]);
    await run('find', [directory, '-xdev', '-type', 'd', '-exec', 'chattr', ...id, '+P', '{}', '+']);
    await run('find', [directory, '-xdev', '-type', 'f', '-exec', 'chattr', ...id, '{}', '+']);
  };
  const fileSystemOf = async (path: string) => {
    const columns = await run('findmnt', ['--raw', '--noheadings', '-o', 'TARGET,FSTYPE,OPTIONS', '--target', path]);
    // The last of several mounts at one place hides the others.
    const [target = '', fsType = '', options = ''] = columns.trim().split('\n').at(-1)?.split(' ') ?? [];
    const mountPoint = decodeURIComponent(target.replaceAll('%', '%25').replaceAll('\\x', '%'));
    return { mountPoint, fsType, hasQuotas: options.split(',').includes('prjquota') };
  };

  return {
    async set(directory, sizeBytes) {
      const diskBytes = await totalOf(directory.slice(0, directory.lastIndexOf('/')));
      const roundedBytes = Math.max(1, Math.ceil((sizeBytes ?? diskBytes) / blockBytes)) * blockBytes;
      const limitBytes = roundedBytes < diskBytes ? roundedBytes : 0;
      const result = {
        type: limitBytes > 0 ? 'limited' : sizeBytes === undefined ? 'unlimited' : 'too-large',
      } as const;
      const wantedBytes = limitBytes || diskBytes;
      const presentBytes = await totalOf(directory);
      if (presentBytes === wantedBytes) return result;
      const { mountPoint, fsType, hasQuotas } = await fileSystemOf(directory);
      if (!hasQuotas) return { type: 'no-quotas', mountPoint, fsType };

      const project = await projectOf(files, directory);
      const limit = (bytes: number) =>
        run('xfs_quota', ['-x', '-f', '-c', `limit -p bhard=${bytes / 1024}k ${project}`, mountPoint]);
      if (presentBytes !== diskBytes) {
        await limit(limitBytes);
        if ((await totalOf(directory)) === wantedBytes) return result;
      }
      // The limit comes last, so that a directory with a limit has all its files in the project, also after a crash.
      await limit(0);
      await assign(directory, project);
      await limit(limitBytes);
      const totalBytes = await totalOf(directory);
      if (totalBytes === wantedBytes) return result;
      throw new Error(`the quota has no effect: ${directory} holds up to ${totalBytes} bytes, not ${wantedBytes}`);
    },
  };
}

/**
 * The id of a directory's project, far above the ids that people and container runtimes choose. A restored volume is another
 * directory at the same path, and gets another id, so that the former data does not count.
 */
async function projectOf(files: NodeFiles, directory: string): Promise<number> {
  const identity = (await files.stat(directory))?.identity ?? '';
  const hash = Number.parseInt(hexHash(`${directory} ${identity}`).slice(0, 8), 16);
  return 2 ** 30 + (hash % 2 ** 30);
}

import { getOwn } from '@trireme/base';
import type { NodeFiles, NodePrograms, ProgramResult } from '@trireme/ports';

/** Mounts file systems with the programs of the node. The messages of its errors are for the events of pods. */
export interface Mounter {
  /** Throws unless the code is 0 or `accepted`. The message omits the arguments, which can hold passwords. */
  run(program: string, args: readonly string[], accepted?: readonly number[]): Promise<ProgramResult>;
  isMounted(path: string): Promise<boolean>;
  mount(type: string, source: string, path: string, options: readonly string[]): Promise<void>;
  /** Does nothing if nothing is mounted. */
  unmount(path: string, flags?: readonly string[]): Promise<void>;
}

const packages: Readonly<Record<string, string>> = {
  'mount.nfs': 'the package nfs-common (Debian, Ubuntu) or nfs-utils',
  iscsiadm: 'the package open-iscsi (Debian, Ubuntu) or iscsi-initiator-utils',
};

export function createMounter(files: NodeFiles, programs: NodePrograms | undefined): Mounter {
  const run: Mounter['run'] = async (program, args, accepted = []) => {
    if (!programs) throw new Error('a simulated node does not mount volumes of this kind');
    const result = await programs.run(program, args);
    const { code, stdout, stderr } = result;
    if (code === 0 || accepted.includes(code)) return result;
    if (code === 127)
      throw new Error(
        `this node lacks the program ${program}. Install ${getOwn(packages, program) ?? 'it'} on the node`,
      );
    throw new Error(`${program} failed: exit status ${code}: ${stderr || stdout}`);
  };
  const isMounted = async (path: string): Promise<boolean> => (await files.mountsBelow(path)).includes(path);
  return {
    run,
    isMounted,
    async mount(type, source, path, options) {
      await files.makeDirectory(path, { mode: 0o750 });
      await run('mount', ['-t', type, ...(options.length > 0 ? ['-o', options.join()] : []), source, path]);
    },
    async unmount(path, flags = []) {
      if (await isMounted(path)) await run('umount', [...flags, path]);
    },
  };
}

import { emptyBytes, getOwn } from '@trireme/base';
import type { FileStat, NodeFiles } from '@trireme/ports';
import type { HostPathVolumeSource } from '@trireme/schema/types/core/v1';
import type { VolumePlugin } from './volume-plugin.ts';

/** A path of the node. The kubelet only checks its type, and never removes it. */
export function createHostPathPlugin(files: NodeFiles): VolumePlugin {
  return {
    async mount({ volume }) {
      const problem = volume.hostPath && (await checkHostPath(files, volume.hostPath));
      if (problem !== undefined) throw new Error(problem);
    },
    unmount: async () => undefined,
  };
}

const types: Readonly<Record<string, { readonly type: FileStat['type']; readonly text: string }>> = {
  Directory: { type: 'directory', text: 'a directory' },
  File: { type: 'file', text: 'a file' },
  Socket: { type: 'socket', text: 'a socket file' },
  CharDevice: { type: 'character-device', text: 'a character device' },
  BlockDevice: { type: 'block-device', text: 'a block device' },
};

/** Creates the path if its type asks for that. Returns upstream's message if the path has another type. */
export async function checkHostPath(
  files: NodeFiles,
  { path, type = '' }: HostPathVolumeSource,
): Promise<string | undefined> {
  if (type === '') return undefined;
  const stat = await files.stat((await files.realPath(path)) ?? path);
  if (!stat && type === 'DirectoryOrCreate') {
    await files.makeDirectory(path, { mode: 0o755 });
    return undefined;
  }
  if (!stat && type === 'FileOrCreate') {
    await files.writeFile(path, emptyBytes, { mode: 0o644 });
    return undefined;
  }
  const wanted = getOwn(types, type.replace('OrCreate', ''));
  if (wanted && stat?.type === wanted.type) return undefined;
  return `hostPath type check failed: ${path} is not ${wanted?.text ?? type}`;
}

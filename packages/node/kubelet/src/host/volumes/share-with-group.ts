import type { NodeFiles } from '@trireme/ports';

/**
 * Gives the files of a volume to the pod's fsGroup, with the rights that upstream gives: read and write for files, and for
 * directories also a setgid bit, so that new files get the group. `policy`: with OnRootMismatch, a volume whose top directory has the
 * group and the rights already is left as it is.
 */
export async function shareWithGroup(files: NodeFiles, path: string, gid: number, policy = 'Always'): Promise<void> {
  const top = await files.stat(path);
  const isShared = top?.gid === gid && (top.mode & directoryRights) === directoryRights;
  if (policy === 'OnRootMismatch' && isShared) return;
  await shareTree(files, path, gid);
}

const fileRights = 0o660;
const directoryRights = 0o2770;

async function shareTree(files: NodeFiles, path: string, gid: number): Promise<void> {
  const stat = await files.stat(path);
  if (!stat) return;
  const isDirectory = stat.type === 'directory';
  const mode = stat.mode | (isDirectory ? directoryRights : fileRights);
  if (stat.gid !== gid || mode !== stat.mode) await files.grant?.(path, { gid, mode });
  if (!isDirectory) return;
  const shareEntries = async (directory: string): Promise<void> => {
    for (const name of await files.list(directory)) await shareTree(files, `${directory}/${name}`, gid);
  };
  // Another pod with this volume could turn the directory into a link, and get the files of the node.
  await (files.inDirectory ? files.inDirectory(path, shareEntries) : shareEntries(path));
}

import type { VolumeBackupDeps } from '@trireme/agent/volume-backups';
import { utf8 } from '@trireme/base';
import type { Process } from './machine.ts';
import { resticOf } from './repository.ts';
import type { World } from './world.ts';

/** The ports of a node's copies on its simulated disk, whose calls all take effect at once. */
export function copyPortsOf(world: World, process: Process): VolumeBackupDeps['copyPorts'] {
  const { files } = process.machine.disk;
  return {
    resticOf: (repository, { signal }) => resticOf(world, process, repository, signal),
    disk: {
      exists: (path) => files.namesIn(path) !== undefined,
      isEmpty: (directory) => files.namesIn(directory)?.length === 0,
      hasMountInside: async () => false,
      pathsIn: (directory) => (files.namesIn(directory) ?? []).map((name) => `${directory}/${name}`),
      readJson: (file) => JSON.parse(files.text(file) ?? 'null') ?? undefined,
      writeJson: (file, value) => void files.writeFile(file, utf8(JSON.stringify(value))),
      makeDirectory: (path) => void files.makeDirectory(path),
      remove: files.remove,
      settle: async () => undefined,
      replace(target, source, kept) {
        if (kept) void files.rename(target, kept);
        void files.rename(source, target);
      },
    },
  };
}

import { fromUtf8, messageOf, utf8 } from '@trireme/base';
import type { Logger, NodeFiles } from '@trireme/ports';
import { deviceStateDirectory, type PodPaths } from '../../pod-paths.ts';
import { sharedRuns } from '../shared-runs.ts';

/** A list in a JSON file, for the next kubelet. */
export interface DeviceFile<T> {
  /** Empty if the file is missing or damaged. */
  read(): Promise<readonly T[]>;
  /** Writes the current entries. */
  save(): Promise<void>;
}

const maxBytes = 64 * 2 ** 20;

export function createDeviceFile<T>(
  { files, logger }: { readonly files: NodeFiles; readonly logger: Logger },
  paths: PodPaths,
  name: string,
  current: () => readonly T[],
): DeviceFile<T> {
  const directory = deviceStateDirectory(paths);
  const path = `${directory}/${name}.json`;
  return {
    async read() {
      const content = await files.readFile(path, maxBytes);
      try {
        return content ? [...(JSON.parse(fromUtf8(content)) as { entries: readonly T[] }).entries] : [];
      } catch (error) {
        const message =
          'a file about devices is damaged: restart the pods with devices on this node, or two may share one';
        logger.log('error', message, { path, error: messageOf(error) });
        return [];
      }
    },
    save: sharedRuns(async () => {
      await files.makeDirectory(directory, { mode: 0o700 });
      await files.writeFile(path, utf8(JSON.stringify({ entries: current() })), { mode: 0o600 });
    }),
  };
}

import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** The paths of the files that kubectl reads from a directory, in its order. */
export function manifestFilesIn(directory: string, recursive: boolean): readonly string[] {
  return readdirSync(directory, { withFileTypes: true })
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap((entry) => {
      const path = join(directory, entry.name);
      // Links to directories are not followed, because they can form a loop.
      if (entry.isDirectory()) return recursive ? manifestFilesIn(path, recursive) : [];
      const isManifest =
        /\.(ya?ml|json)$/.test(entry.name) && !statSync(path, { throwIfNoEntry: false })?.isDirectory();
      return isManifest ? [path] : [];
    });
}

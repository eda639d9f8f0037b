import { hash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, realpathSync, type Stats, statSync } from 'node:fs';
import { join } from 'node:path';
import type { ManifestDirectory } from '@trireme/manifests/host';

/**
 * The .yaml, .yml and .json files in a directory and below it, also through links. Names that start with a dot are left out: editors
 * and git use them. So is a file beside which `NAME.skip` exists, as in k3s.
 */
export function manifestDirectory(directory: string): ManifestDirectory {
  return {
    list() {
      const files = new Map(existsSync(directory) ? filesBelow(directory) : []);
      // Reading a file without a stamp reports the cause, such as a link to a disk that is not mounted.
      return new Map(
        [...files].filter(([name, stamp]) => (!stamp || /\.(ya?ml|json)$/i.test(name)) && !files.has(`${name}.skip`)),
      );
    },
    read(name) {
      const file = join(directory, name);
      if (!statSync(file).isFile()) throw new Error('it is not a regular file');
      const content = readFileSync(file);
      return { content, version: hash('sha256', content).slice(0, 12) };
    },
  };
}

/** Reads each directory once, because links can form a loop. Links come last, so that a new link renames no file. */
export function* filesBelow(root: string): Iterable<readonly [name: string, stamp: string]> {
  const seen = new Set<string>();
  const waiting = [''];
  for (let parent = waiting.shift(); parent !== undefined; parent = waiting.shift()) {
    const real = realpathSync(join(root, parent));
    if (seen.has(real)) continue;
    seen.add(real);
    for (const entry of readdirSync(real, { withFileTypes: true }).filter(({ name }) => !name.startsWith('.'))) {
      const [name, path] = [join(parent, entry.name), join(real, entry.name)];
      const stats = statsOf(path);
      if (entry.isDirectory()) waiting.unshift(name);
      else if (stats?.isDirectory()) waiting.push(name);
      else yield [name, stats ? `${stats.ino} ${stats.size} ${stats.ctimeMs}` : ''];
    }
  }
}

function statsOf(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}

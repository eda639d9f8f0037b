import { chmodSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';

/** Creates the directories of a root file system, in which /bin and /lib are links into /usr as in Debian. */
export function createRoot(root: string): void {
  for (const name of ['bin', 'sbin', 'lib', 'lib64']) {
    mkdirSync(join(root, 'usr', name), { recursive: true });
    symlinkSync(`usr/${name}`, join(root, name));
  }
  for (const name of ['etc', 'tmp']) mkdirSync(join(root, name));
  chmodSync(join(root, 'tmp'), 0o1777);
}

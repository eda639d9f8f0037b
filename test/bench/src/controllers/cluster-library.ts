import { createRequire } from 'node:module';
import { join } from 'node:path';
import type * as Library from '@trireme/cluster/node';

/** The library from the sources of a clone, or of this one for ''. */
export function importClusterLibrary(root: string): Promise<typeof Library> {
  return root === ''
    ? import('@trireme/cluster/node')
    : import(createRequire(join(root, 'package.json')).resolve('@trireme/cluster/node'));
}

import { readFileSync, statSync } from 'node:fs';
import { manifestFilesIn } from '@trireme/adapter-system';
import { CodedError, messageOf } from '@trireme/base';
import { readManifest } from '@trireme/manifests';
import { formatJson } from '@trireme/schema';

/** The objects of a file, or of the YAML and JSON files of a directory in the order of their names, as one text for `apply`. */
export function readManifests(path: string): string {
  const files = statSync(path).isDirectory() ? manifestFilesIn(path, false) : [path];
  const items = files.flatMap((file) => {
    try {
      return readManifest(readFileSync(file));
    } catch (cause) {
      throw new CodedError('bad-manifest', `read ${file}: ${messageOf(cause)}`, { cause });
    }
  });
  if (items.length === 0) throw new CodedError('bad-manifest', `read ${path}: it has no objects in YAML or JSON.`);
  return formatJson({ apiVersion: 'v1', kind: 'List', items });
}

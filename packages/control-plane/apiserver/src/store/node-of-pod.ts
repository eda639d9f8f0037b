import { fromUtf8 } from '@trireme/base';
import type { Pod } from '@trireme/schema/types/core/v1';
import { endOfObject, type StoredObject } from './stored-object.ts';

/** A binding appends the node to the spec. */
const appended = /"nodeName":"([a-z\d.-]+)"\},"status":\{/y;

/** '' for a pod without a node. Every server needs it of each revision of each pod, so most are not decoded for it. */
export function nodeOfPod(stored: StoredObject): string {
  return stored.fact('node', () => {
    stored.requireReadable();
    const text = fromUtf8(stored.raw);
    const at = text.lastIndexOf('"nodeName"');
    if (at < 0) return '';
    appended.lastIndex = at;
    const name = appended.exec(text)?.[1];
    // Managed fields can contain any JSON, so the status must be the last field of the pod itself.
    const isOfSpec =
      name && text.length === stored.raw.length && endOfObject(stored.raw, appended.lastIndex) === text.length - 1;
    // A slice would keep the whole text in memory.
    return isOfSpec ? (JSON.parse(`"${name}"`) as string) : ((stored.object as Pod).spec?.nodeName ?? '');
  });
}

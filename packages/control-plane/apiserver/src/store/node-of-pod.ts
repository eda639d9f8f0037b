import { fromUtf8 } from '@trireme/base';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { StoredObject } from './stored-object.ts';

/** A binding appends the node to the spec. No other part of a pod that ends with this field can precede the status. */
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
    // A slice would keep the whole text in memory.
    return name ? (JSON.parse(`"${name}"`) as string) : ((stored.object as Pod).spec?.nodeName ?? '');
  });
}

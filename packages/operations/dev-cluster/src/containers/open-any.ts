import { withTimeout } from '@trireme/async';
import type { Timers } from '@trireme/ports';

const patienceMs = 2000;

/** Opens a connection through the first node that answers. A silent one, such as a paused container, goes to the end of `nodes`. */
export async function openAny<Stream extends { destroy(): void }>(
  time: Timers,
  nodes: Map<string, unknown>,
  open: (node: string) => Promise<Stream>,
): Promise<Stream> {
  const all = [...nodes.keys()];
  for (const node of all.slice(0, -1)) {
    const opening = open(node);
    const stream = await withTimeout(time, patienceMs, opening, () => undefined);
    if (stream) return stream;
    opening.then(
      (late) => late.destroy(),
      () => undefined,
    );
    const value = nodes.get(node);
    if (nodes.delete(node)) nodes.set(node, value);
  }
  return await open(all.at(-1) ?? '');
}

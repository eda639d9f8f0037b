import { computed, signal } from '@preact/signals';
import { asRequestError, isRefusal } from '../api/request.ts';
import { pause, streamLines } from '../api/stream.ts';

const losses = signal<ReadonlyMap<object, number>>(new Map());

/** While a connection is lost: when it was last heard, by the browser's clock. What the page shows can be that old. */
export const lostMs = computed(() => (losses.value.size > 0 ? Math.min(...losses.value.values()) : undefined));
export const isLost = computed(() => lostMs.value !== undefined);

/** Reports when a lost connection was last heard. Without a time, it works again or is no longer needed. */
export function reportLoss(connection: object, heardMs?: number): void {
  if (losses.peek().get(connection) === heardMs) return;
  const next = new Map(losses.peek());
  if (heardMs === undefined) next.delete(connection);
  else next.set(connection, heardMs);
  losses.value = next;
}

/** Notices what watches cannot: silence on a page without any, and a server that is cut off from its store but still serves them. */
export async function keepProbing(): Promise<void> {
  const probe = { signal: new AbortController().signal, silenceMs: 5000 };
  for (let heardMs = Date.now(); ; await pause(3000)) {
    const isReady = await streamLines('/readyz', () => {}, probe).then(
      () => true,
      (error: unknown) => isRefusal(asRequestError(error)),
    );
    if (isReady) heardMs = Date.now();
    reportLoss(probe, isReady ? undefined : heardMs);
  }
}

import type { Bytes } from '@trireme/base';
import type { Clock, HttpResponse } from '@trireme/ports';

const checkEveryMs = 2000;

/**
 * Ends a streamed answer when its reader has lost the right to it. `check` throws in that case. It runs before a piece is passed on,
 * if the last check is some seconds old, so an idle stream costs nothing.
 */
export function whileAllowed(
  clock: Pick<Clock, 'monotonic'>,
  response: HttpResponse,
  check: () => Promise<void>,
): HttpResponse {
  const { body } = response;
  if (body instanceof Uint8Array) return response;
  let checkedMs = clock.monotonic();
  // Not a generator, because a generator that has not begun would not pass `return` on.
  const checked = (): AsyncIterator<Bytes> => {
    const source = body[Symbol.asyncIterator]();
    const end = async () => (await source.return?.()) ?? { done: true as const, value: undefined };
    return {
      async next(returned?: Bytes) {
        const next = await source.next(returned);
        if (next.done || clock.monotonic() - checkedMs < checkEveryMs) return next;
        try {
          await check();
        } catch (error) {
          await end();
          throw error;
        }
        checkedMs = clock.monotonic();
        return next;
      },
      return: end,
    };
  };
  return { ...response, body: { [Symbol.asyncIterator]: checked } };
}

import { isStatus } from '@trireme/api-machinery';
import { sleep, type Time } from '@trireme/ports';

const leastIntervalMs = 1000;
const mostIntervalMs = 30_000;

/**
 * Asks again and again until the object is gone. It polls, since an answer depends on the time, on logs, and on a changing
 * set of objects. Only the first attempt throws; `onError` is called once for each later outage.
 */
export async function* watchWhy<T>(
  time: Time,
  ask: () => Promise<T>,
  onError: (error: unknown) => void,
): AsyncGenerator<T> {
  let startedMs = time.monotonic();
  let isFailing = false;
  yield await ask();
  for (;;) {
    // Expensive answers are requested less often.
    await sleep(time, Math.min(mostIntervalMs, Math.max(leastIntervalMs, 2 * (time.monotonic() - startedMs))));
    startedMs = time.monotonic();
    try {
      yield await ask();
      isFailing = false;
    } catch (error) {
      if (isStatus(error, 'NotFound')) return;
      if (!isFailing) onError(error);
      isFailing = true;
    }
  }
}

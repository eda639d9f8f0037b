import { useEffect, useRef, useState } from 'preact/hooks';
import { asRequestError, type RequestError } from '../api/request.ts';

export interface Loaded<T> {
  readonly value?: T | undefined;
  /** When the value arrived, by the browser's clock. */
  readonly loadedMs?: number | undefined;
  readonly error?: RequestError | undefined;
}

/**
 * Loads a value. A new `key` forgets the old value; a new `version` keeps it until the next has come. One request runs at a
 * time, so a slow server is not flooded, and still gets to answer. An undefined key loads nothing.
 */
export function useLoad<T>(
  key: string | undefined,
  load: (signal: AbortSignal) => Promise<T>,
  version?: unknown,
): Loaded<T> {
  const [state, setState] = useState<Loaded<T> & { readonly key?: string }>({});
  const latest = useRef({ load, version, run: () => {} });
  Object.assign(latest.current, { load, version });
  useEffect(() => {
    if (key === undefined) return;
    const controller = new AbortController();
    let isRunning = false;
    let loaded: { readonly version: unknown } | undefined;
    const run = async (): Promise<void> => {
      if (isRunning) return;
      isRunning = true;
      while (!controller.signal.aborted && !(loaded && loaded.version === latest.current.version)) {
        loaded = { version: latest.current.version };
        const result = await latest.current.load(controller.signal).then(
          (value) => ({ value, loadedMs: Date.now() }),
          (error: unknown) => ({ error: asRequestError(error) }),
        );
        if (!controller.signal.aborted) setState({ key, ...result });
      }
      isRunning = false;
    };
    latest.current.run = () => void run();
    return () => controller.abort();
  }, [key]);
  useEffect(() => latest.current.run());
  return state.key === key ? state : {};
}

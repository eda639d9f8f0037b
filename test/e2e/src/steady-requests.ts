import type { RequestOptions } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '@trireme/base';
import { eventually } from '@trireme/programs';
import { requestPage } from './page-requests.ts';

export interface SteadyRequests {
  /** All answers so far. */
  readonly pages: readonly string[];
  /** The errors of all failed requests so far. No request is repeated. */
  readonly failures: readonly string[];
  /** Resolves when a request that begins after this call gets a page that contains the text. */
  seen(text?: string): Promise<void>;
  stop(): Promise<void>;
}

/** Ends the requests by themselves if a test forgets them. */
const mostMs = 600_000;

/** A client that requests a page again and again, with a pause after each answer. */
export function startSteadyRequests(options: RequestOptions, pauseMs: number): SteadyRequests {
  const pages: string[] = [];
  const failures: string[] = [];
  let endMs = performance.now() + mostMs;
  const repeat = async (): Promise<void> => {
    while (performance.now() < endMs) {
      await requestPage(options).then(
        (page) => pages.push(page),
        (error: unknown) => failures.push(messageOf(error)),
      );
      await sleep(pauseMs);
    }
  };
  const running = repeat();
  return {
    pages,
    failures,
    async seen(text = '') {
      // The next page may belong to a request that has begun already.
      const first = pages.length + 1;
      await eventually(`a page with "${text}" from ${options.host}:${options.port}`, async () =>
        pages.slice(first).find((page) => page.includes(text)),
      );
    },
    stop() {
      endMs = 0;
      return running;
    },
  };
}

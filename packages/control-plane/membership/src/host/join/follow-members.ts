import { withTimeout } from '@trireme/async';
import { messageOf } from '@trireme/base';
import { requestJson } from '@trireme/client';
import type { CancelSignal, HttpTransport, Logger, Time } from '@trireme/ports';
import { type EndpointsAnswer, endpointsPath } from '../../messages.ts';
import { repeat } from '../repeat.ts';

const everyMs = 10_000;
const answerTimeoutMs = 5000;

/**
 * Asks the API every few seconds which members there are, until the signal aborts, and passes each changed list to `learnt`.
 * Members come and go, also the one through which a node joined. While no member answers, the last list stays valid. `answered`
 * gets each answer.
 */
export function followMembers(
  { transport, time, logger }: { readonly transport: HttpTransport; readonly time: Time; readonly logger: Logger },
  known: readonly string[],
  learnt: (endpoints: readonly string[]) => void,
  signal: CancelSignal,
  answered: (answer: EndpointsAnswer) => void = () => undefined,
): Promise<void> {
  let last = inOrder(known);
  const ask = (limit: AbortSignal) =>
    requestJson<EndpointsAnswer>(transport, {
      what: 'list the members',
      method: 'GET',
      path: endpointsPath,
      signal: limit,
    });
  const run = async (): Promise<void> => {
    const answer = await withTimeout(time, answerTimeoutMs, ask, () => undefined).catch(() => undefined);
    const { endpoints = [] } = answer ?? {};
    if (answer) answered(answer);
    // Each member lists itself first, so only the set matters.
    const now = inOrder(endpoints);
    if (endpoints.length === 0 || now === last || signal.aborted) return;
    learnt(endpoints);
    last = now;
    logger.log('info', 'members changed', { members: now });
  };
  const onFailure = (error: unknown): void =>
    logger.log('warn', 'cannot save the list of members, retrying', { error: messageOf(error) });
  return repeat(time, { everyMs, run, onFailure }, signal);
}

function inOrder(endpoints: readonly string[]): string {
  return endpoints.toSorted().join(' ');
}

import type { Time } from '@trireme/ports';

/** The watches that may write in one turn of the event loop: about two milliseconds of work. */
export const watchesPerTurn = 32;

/** Calls `send` in a later turn of the event loop, in the order of the calls. */
export type BroadcastQueue = (send: () => void) => void;

/**
 * Spreads an event for thousands of watches over many turns, so that requests are answered in between. An idle server has short
 * turns, and so adds no delay. On a busy one, each watch collects several events for one write to its socket.
 */
export function createBroadcastQueue({ soon }: Pick<Time, 'soon'>): BroadcastQueue {
  if (!soon) return (send) => send();
  const turns: (() => void)[][] = [];
  const sendSome = (): void => {
    const due = turns.shift() ?? [];
    if (turns.length > 0) soon(sendSome);
    for (const send of due) send();
  };
  return (send) => {
    const last = turns.at(-1);
    if (last && last.length < watchesPerTurn) last.push(send);
    else if (turns.push([send]) === 1) soon(sendSome);
  };
}

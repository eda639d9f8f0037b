/**
 * What all parts of a member run on: its life from start to stop, its turns and ticks, and events between parts.
 *
 * @example
 * const lifecycle = createLifecycle(logger);
 * const loop = createRunLoop(time, lifecycle);
 * loop.onTurn(() => sendWhatWaits());
 * loop.wake();
 */
export { createLeadership, type Leadership } from './leadership.ts';
export { createLifecycle, type Lifecycle } from './lifecycle.ts';
export { onCancel } from './on-cancel.ts';
export { createRunLoop, type RunLoop } from './run-loop.ts';
export { createSignal, type Signal } from './signal.ts';
export { type Calm, startTicker } from './ticker.ts';
export { timeoutError } from './timeout-error.ts';

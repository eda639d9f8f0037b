import { createSystemTime } from '@trireme/adapter-system';
import { CodedError, escapeControls, messageOf } from '@trireme/base';
import { accessOf, connect } from '@trireme/target';
import { choosePods, type PodChoice, type ReaderDeps } from '@trireme/telemetry/client';
import type { PodChoiceOptions } from '../options/index.ts';

export interface ChosenPods {
  readonly deps: ReaderDeps;
  readonly namespace: string;
  readonly query: PodChoice & { readonly since: string | undefined; readonly until: string | undefined };
}

/** Connects, and finds the pods that `object` (KIND/NAME) and the options mean. `action` begins the messages of errors. */
export async function withPods(
  action: string,
  object: string | undefined,
  options: PodChoiceOptions,
  use: (chosen: ChosenPods) => Promise<void>,
): Promise<void> {
  const [kind, name, ...more] = object?.split('/') ?? [];
  if (object !== undefined && (!kind || !name || more.length > 0))
    throw new CodedError('bad-subject', `${action}: "${object}" names no object. Give KIND/NAME, like deploy/web`);
  const time = createSystemTime();
  const [since, until] = [options.since, options.until].map((ms) => (ms ? new Date(ms).toISOString() : undefined));
  const target = options.target();
  const transport = connect(target);
  const ending = new AbortController();
  const note = (text: string): void => console.error(`note: ${escapeControls(text)}`);
  const deps = { transport, time, note, signal: ending.signal };
  const namespace = options.namespace ?? accessOf(target).namespace ?? 'default';
  // A reader such as `head` may leave early.
  process.stdout.on('error', (error: NodeJS.ErrnoException) => process.exit(error.code === 'EPIPE' ? 0 : 1));
  try {
    const pods = kind && name ? await choosePods(deps, namespace, { kind, name }) : {};
    const labelSelector = [pods.labelSelector, options.selector].filter(Boolean).join() || undefined;
    await use({ deps, namespace, query: { ...pods, labelSelector, since, until } });
  } catch (cause) {
    throw new CodedError('not-read', `${action}${object ? ` ${object}` : ''}: ${messageOf(cause)}`, { cause });
  } finally {
    ending.abort();
    await transport.close?.();
  }
}

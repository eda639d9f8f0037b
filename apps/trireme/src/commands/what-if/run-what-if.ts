import { writeFileSync } from 'node:fs';
import { createSystemTime } from '@trireme/adapter-system';
import { takeSnapshot, whatIf } from '@trireme/cluster/node';
import { formatJson } from '@trireme/schema';
import { accessOf, withTransport } from '@trireme/target';
import { formatOutcome } from './format-outcome.ts';
import type { WhatIfOptions } from './read-change.ts';
import { readChange } from './read-change.ts';

export async function runWhatIf(drain: readonly string[] | undefined, options: WhatIfOptions): Promise<void> {
  const change = await readChange(drain, options);
  const target = options.target();
  const { namespace = 'default' } = accessOf(target);
  // The connection ends before the copy starts.
  const snapshot = await withTransport(target, (transport) => takeSnapshot({ transport, time: createSystemTime() }));
  if (options.save) writeFileSync(options.save, formatJson(snapshot), { mode: 0o600 });
  if (process.stderr.isTTY) console.error('Trying the change on a copy of the cluster...\n');
  const outcome = await whatIf(snapshot, { ...change, namespace: options.namespace ?? namespace });
  console.log(options.output === 'json' ? formatJson(outcome, 2) : formatOutcome(outcome));
}

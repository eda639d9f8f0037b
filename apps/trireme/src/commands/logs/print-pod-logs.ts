import { once } from 'node:events';
import { escapeControls } from '@trireme/base';
import type { LogLine } from '@trireme/telemetry';
import { createLineFormat, readLogs } from '@trireme/telemetry/client';
import type { PodLogsOptions } from './command-options.ts';
import { withPods } from './with-pods.ts';

/** `tail`: undefined for all lines. */
export function printPodLogs(
  object: string | undefined,
  options: PodLogsOptions,
  tail: number | undefined,
): Promise<void> {
  const { container, grep, follow, output } = options;
  return withPods('logs', object, options, async ({ deps, namespace, query }) => {
    const hasColour = process.stdout.isTTY === true && process.stdout.hasColors();
    const format =
      output === 'json'
        ? (line: LogLine) => escapeControls(JSON.stringify(line))
        : createLineFormat({ hasColour, namesContainer: container === undefined, nowMs: deps.time.now() });
    let count = 0;
    for await (const items of readLogs(deps, namespace, { ...query, container, grep, follow, tail })) {
      let text = '';
      for (const item of items) {
        if ('time' in item) [text, count] = [`${text}${format(item)}\n`, count + 1];
        else if (output === 'json') text += `${escapeControls(JSON.stringify(item))}\n`;
        else deps.note(`${item.unread.node ? `node ${item.unread.node} is unread: ` : ''}${item.unread.message}`);
      }
      if (text !== '' && !process.stdout.write(text)) await once(process.stdout, 'drain');
    }
    if (count === 0 && tail !== 0) deps.note(`no lines match in the namespace ${namespace}`);
  });
}

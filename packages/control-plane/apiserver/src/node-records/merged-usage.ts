import { timeText } from '@trireme/api-machinery';
import { type Bytes, messageOf, utf8 } from '@trireme/base';
import type { Unread } from '@trireme/telemetry';
import type { NodeUsageItem, UsageGrid } from '@trireme/telemetry/queries';
import type { NodeAnswer } from './ask-node.ts';

/** The nodes that work on a query at the same time. */
const nodesAhead = 32;

/** Writes a `Usage` as JSON. A series passes through as its node wrote it, so the server holds only a few. */
export async function* mergedUsage(grid: UsageGrid, nodes: readonly (() => NodeAnswer)[]): AsyncGenerator<Bytes> {
  const unread: Unread[] = [];
  const asked = nodes.slice(0, nodesAhead).map((ask) => ask());
  let separator = '';
  yield utf8(`{"start":"${timeText(grid.startSeconds * 1000)}","stepSeconds":${grid.stepSeconds},"series":[`);
  for (const [position, answer] of asked.entries()) {
    try {
      for (let hasEnded = false; !hasEnded; ) {
        const lines = await answer.next();
        const isSeries = (line: string): boolean => line.startsWith('{"namespace"');
        for (const item of lines.filter((line) => !isSeries(line)).map((line) => JSON.parse(line) as NodeUsageItem)) {
          if ('unread' in item) unread.push({ ...item.unread, node: answer.node });
          hasEnded ||= 'end' in item;
        }
        const series = lines.filter(isSeries).join(',');
        if (series === '') continue;
        yield utf8(`${separator}${series}`);
        separator = ',';
      }
    } catch (error) {
      unread.push({ node: answer.node, message: messageOf(error) });
    } finally {
      answer.close();
    }
    const following = nodes[position + nodesAhead];
    if (following) asked.push(following());
  }
  yield utf8(`],"unread":${JSON.stringify(unread)}}\n`);
}

import { expect, it } from 'vitest';
import { createLineLogger } from './line-logger.ts';
import { withoutRepeats } from './without-repeats.ts';

it('counts the repeats of a warning, and logs another error at once', () => {
  const lines: string[] = [];
  let nowMs = 0;
  const write = (line: string) => lines.push(line.slice(31, -1));
  const logger = withoutRepeats(createLineLogger({ level: 'info', format: 'text', now: () => 0, write }), {
    monotonic: () => nowMs,
  });
  for (; nowMs <= 300_000; nowMs += 1000) logger.log('warn', 'failed', { error: 'refused', delayMs: nowMs });
  logger.log('warn', 'failed', { error: 'forbidden' });
  expect(lines).toEqual([
    'failed error=refused delayMs=0',
    'failed error=refused delayMs=300000 repeats=299',
    'failed error=forbidden',
  ]);
});

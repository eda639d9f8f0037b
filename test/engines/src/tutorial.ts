import { match } from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@trireme/programs';
import type { Box } from './box.ts';

/** The blocks of code in a page of the docs. */
export function blocksOf(page: string): readonly { readonly language: string; readonly text: string }[] {
  const all = readFileSync(join(import.meta.dirname, '../../../docs', page), 'utf8').matchAll(
    /^```(\w*)\n(.*?)\n```$/gms,
  );
  return [...all].map(([, language = '', text = '']) => ({ language, text }));
}

/** Repeats a line until it succeeds with this output. */
export function untilPrinted(box: Box, line: string, pattern: RegExp): Promise<string> {
  return eventually(line, async () => {
    const output = await box.type(line);
    match(output, pattern);
    return output;
  });
}

/** Types each command, and fills in the words in capitals from earlier output, as a reader does. */
export async function followTutorial(laptop: Box): Promise<void> {
  const lines = blocksOf('start/tutorial.md').flatMap(({ language, text }) =>
    language === 'sh' ? text.split(/(?<!\\)\n/) : (text.match(/(?<=^\$ ).*/gm) ?? []),
  );
  let seen = '';
  const read = (pattern: RegExp): string => {
    match(seen, pattern);
    return pattern.exec(seen)?.[1] ?? '';
  };
  for (const line of lines) {
    if (line.startsWith('curl')) {
      const address = `${read(/Use (\S+) in place of their ADDRESS/)}:${read(/80:(\d+)\/TCP/)}`;
      match(await laptop.type(line.replace('ADDRESS:PORT', address)), /^Hello from hello-/);
    } else if (line.startsWith('kill')) {
      seen = await laptop.type('./trireme status');
      await laptop.type(
        line.replace('PID', read(new RegExp(`^server-${read(/^m(\d) .* yes /m)} +running +(\\d+)`, 'm'))),
      );
    } else if (line.includes(' why ')) await untilPrinted(laptop, `${line} || true`, /secret\/db does not exist/);
    // Its code also tells of a member that has not returned yet.
    else if (line.startsWith('./trireme status')) seen += await untilPrinted(laptop, line, /Verdict/);
    else seen += await laptop.type(line);
  }
}

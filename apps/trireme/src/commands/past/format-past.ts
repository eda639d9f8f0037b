import { styleText } from 'node:util';
import { escapeControls } from '@trireme/base';
import type { Hunk } from '@trireme/history-client';
import type { Author, Change } from '@trireme/history-client/wire';
import { formatJson } from '@trireme/schema';

const colors = { '+': 'green', '-': 'red' } as const;

/** In the local time zone, in a form that `--at` accepts. */
export function formatMoment(time: string | number): string {
  const date = new Date(time);
  return new Date(date.getTime() - date.getTimezoneOffset() * 60_000).toISOString().slice(0, 19).replace('T', ' ');
}

export function formatAuthor(author: Author | undefined): string {
  if (!author) return 'unknown';
  return author.manager ? `${author.user} (${author.manager})` : author.user;
}

export function labelOf(
  { kind, namespace, name }: Pick<Change, 'kind' | 'namespace' | 'name'>,
  hasNamespace = false,
): string {
  return `${hasNamespace && namespace ? `${namespace}/` : ''}${kind.toLowerCase()}/${name}`;
}

/** A heading and its diff. Colours appear only on a terminal. */
export function formatDiff(heading: string, hunks: readonly Hunk[]): string {
  const body = hunks.flatMap(({ path, lines }) => [
    styleText('cyan', escapeControls(`@@ ${path}`.trimEnd())),
    ...lines.map(({ sign, text }) => {
      const line = `${sign} ${escapeControls(text, '\t')}`;
      return sign === ' ' ? line : styleText(colors[sign], line);
    }),
  ]);
  return [styleText('bold', escapeControls(heading)), ...body].join('\n');
}

/** JSON leaves some control characters as they are, and stays valid with their escapes. */
export function printJson(value: unknown): void {
  console.log(escapeControls(formatJson(value, 2), '\n'));
}

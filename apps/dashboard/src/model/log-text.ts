import Anser from 'anser';
import { formatExact, parseExact } from './exact-json.ts';
import { visibleText } from './format.ts';

/** A part of a log line. `style` is a CSS class. */
export interface Piece {
  readonly text: string;
  readonly style?: string | undefined;
}

const levelStyle = (level: string): string =>
  /^(err|fatal|crit|panic)/i.test(level) ? 'ansi-red' : /^warn/i.test(level) ? 'ansi-yellow' : 'faint';

function parseFields(text: string): Record<string, unknown> | undefined {
  if (!text.startsWith('{')) return undefined;
  try {
    return parseExact(text) as Record<string, unknown>;
  } catch {
    return undefined;
  }
}

function fieldPieces(fields: Record<string, unknown>): readonly Piece[] {
  const textOf = (value: unknown): string => (typeof value === 'string' ? value : formatExact(value));
  const [level, message] = [
    ['level', 'severity'],
    ['msg', 'message'],
  ].map((names) => names.find((name) => name in fields));
  const rest = Object.entries(fields).filter(([name]) => name !== level && name !== message);
  return [
    ...(level
      ? [{ text: `${textOf(fields[level]).toUpperCase().padEnd(5)} `, style: levelStyle(textOf(fields[level])) }]
      : []),
    ...(message ? [{ text: `${textOf(fields[message])} ` }] : []),
    ...rest.flatMap(([name, value]) => [
      { text: `${name}=`, style: 'faint' },
      { text: `${textOf(value)} `, style: 'muted' },
    ]),
  ];
}

const escapeCharacter = '\u001b';
const otherThanColour = new RegExp(`${escapeCharacter}(?!\\[[\\d;]*m)`, 'g');

/** JSON becomes fields, and the basic colours of a terminal are kept. Every other escape is shown as text. */
export function piecesOf(text: string): readonly Piece[] {
  const fields = parseFields(text);
  const pieces = fields
    ? fieldPieces(fields)
    : Anser.ansiToJson(text.replace(/\r$/, '').replace(otherThanColour, '\u241b'), {
        use_classes: true,
        remove_empty: true,
      }).map(({ content, fg }) => ({
        text: content,
        style: /^ansi-(bright-)?(red|green|yellow|blue|magenta|cyan)$/.test(fg) ? fg.replace('bright-', '') : undefined,
      }));
  return pieces.map((piece) => ({ ...piece, text: visibleText(piece.text) }));
}

/** A regular expression that matches exactly this text. */
export const literal = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');

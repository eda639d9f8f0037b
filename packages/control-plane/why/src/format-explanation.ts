import { counted } from '@trireme/base';
import type { Explanation, Finding, NodeVerdict, ScoredNode } from './finding.ts';
import { listed, present } from './wording.ts';

// Limits that keep the text short. The data has no such limits.
const maxCauses = 4;
const maxRefusals = 8;
const maxChecked = 16;
const maxScored = 4;
const maxDetailLength = 500;

/** The explanation as text for a terminal: a tree of causes, then the next steps. */
export function formatExplanation(explanation: Explanation): string {
  const { object, unread, state, checked, unchecked = [] } = explanation;
  const namespace = object.kind === 'Namespace' ? object.name : object.namespace;
  const steps = nextSteps(explanation);
  const blocks = [
    treeOf(explanation, namespace),
    steps,
    present(
      state === 'ok' &&
        checked &&
        `No ${steps.length > 0 ? 'certain ' : ''}fault was found. Checked: ${listed(['the object', ...checked], maxChecked)}`,
      unread.length > 0 && `Could not read: ${listed(unread)}`,
      unchecked.length > 0 && `Could not check: ${unchecked.join('; ')}`,
    ),
  ];
  return blocks
    .filter((lines) => lines.length > 0)
    .map((lines) => `${lines.map(printable).join('\n')}\n`)
    .join('\n');
}

export function nextSteps(finding: Finding): readonly string[] {
  const steps = new Map(
    advised(finding).map(({ next, command }) => [
      `${next} ${command}`,
      [`Next: ${next}`, ...(command ? [`      ${command}`] : [])],
    ]),
  );
  return [...steps.values()].flat();
}

/** Logs and messages come from other users, and must not control the terminal. */
export function printable(line: string): string {
  return line
    .replace(/\p{Cc}\[[\d;]*m/gu, '')
    .replace(/[\p{Cc}\p{Bidi_Control}]+/gu, ' ')
    .trimEnd();
}

/** The deepest findings that have a next step. */
function advised(finding: Finding): readonly Finding[] {
  const deeper = (finding.causes ?? []).slice(0, maxCauses).flatMap(advised);
  return deeper.length > 0 || !finding.next ? deeper : [finding];
}

export function treeOf(finding: Finding, namespace: string | undefined): readonly string[] {
  const { object, message, isGuess, alike, details = [], nodes = [], causes = [] } = finding;
  const place = object.namespace && object.namespace !== namespace ? ` in ${object.namespace}` : '';
  const evidence = [
    ...details.map(shortened),
    ...scoreLines(nodes.filter((node) => 'total' in node)),
    ...refusalLines(nodes),
  ];
  const branches = causes.slice(0, maxCauses).map((cause) => treeOf(cause, object.namespace ?? namespace));
  if (causes.length > maxCauses) branches.push([`and ${counted(causes.length - maxCauses, 'more cause')}`]);
  return [
    `${object.kind.toLowerCase()}/${object.name}${place}${alike ? ` (and ${alike} like it)` : ''} ${message}${isGuess ? ' (a guess)' : ''}`,
    ...evidence.map((line) => `${causes.length > 0 ? '│' : ' '}  ${line}`),
    ...branches.flatMap((lines, at) => {
      const [first, rest] = at === branches.length - 1 ? ['└─ ', '   '] : ['├─ ', '│  '];
      return lines.map((line, row) => `${row === 0 ? first : rest}${line}`);
    }),
  ];
}

/** Keeps both ends, since a wrapped error has its cause last. */
function shortened(text: string): string {
  return text.length > maxDetailLength
    ? `${text.slice(0, maxDetailLength / 2)} … ${text.slice(-maxDetailLength / 2)}`
    : text;
}

function scoreLines(scored: readonly ScoredNode[]): readonly string[] {
  const best = scored.slice(0, maxScored);
  if (best.length === 0) return [];
  const plugins = [...new Set(best.flatMap(({ scores }) => Object.keys(scores).filter((plugin) => scores[plugin])))];
  const table = aligned([
    ['scores if it were scheduled now', ...best.map(({ node }) => node)],
    ...plugins.map((plugin) => [plugin, ...best.map(({ scores }) => String(scores[plugin] ?? 0))]),
    ['total', ...best.map(({ total }) => String(total))],
  ]);
  return [
    ...table,
    ...present(scored.length > maxScored && `and ${counted(scored.length - maxScored, 'more suitable node')}`),
  ];
}

/** Nodes with the same text share a line. If the lines are still too many, each filter gets one, with an example. */
function refusalLines(nodes: readonly NodeVerdict[]): readonly string[] {
  const refused = nodes.filter((node) => 'filter' in node);
  const byText = Map.groupBy(refused, ({ filter, message }) => `${filter} ${message}`);
  const groups = byText.size > maxRefusals ? Map.groupBy(refused, ({ filter }) => filter) : byText;
  return aligned(
    [...groups.values()].map((group) => {
      const { filter = '', message = '' } = group[0] ?? {};
      const differs = group.some((other) => other.message !== message);
      return [
        listed(
          group.map(({ node }) => node),
          3,
        ),
        filter,
        differs ? `the first: ${message}` : message,
      ];
    }),
  );
}

function aligned(rows: readonly (readonly string[])[]): readonly string[] {
  const widthOf = (column: number): number => Math.max(...rows.map((row) => row[column]?.length ?? 0));
  return rows.map((row) => row.map((cell, column) => cell.padEnd(widthOf(column))).join('  '));
}

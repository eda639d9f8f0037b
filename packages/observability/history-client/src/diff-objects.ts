import { formatYaml } from '@trireme/schema/yaml';
import { diffArrays } from 'diff';
import { type NoiseOptions, withoutNoise } from './without-noise.ts';

interface DiffLine {
  readonly sign: ' ' | '+' | '-';
  /** A line of YAML. It is untrusted text. */
  readonly text: string;
}

/** Changed lines with the lines around them. */
export interface Hunk {
  /** The keys above the first changed line: 'spec.template.spec.containers'. Empty at the top of the object. */
  readonly path: string;
  readonly lines: readonly DiffLine[];
}

export interface DiffOptions extends NoiseOptions {
  /** Unchanged lines before and after a change. Default 3. Infinity: the whole object in one hunk. */
  readonly context?: number | undefined;
}

/** The search takes time with the square of the changed lines. Beyond this many, the changed range is replaced as a whole. */
const maxEditLength = 2000;

/** Compares the YAML of two versions, without noise. A version is undefined if the object did not exist. Empty if they are equal. */
export function diffObjects(
  before: object | undefined,
  after: object | undefined,
  options: DiffOptions = {},
): readonly Hunk[] {
  const linesOf = (object: object | undefined) =>
    object ? formatYaml(withoutNoise(object, options)).split('\n').slice(0, -1) : [];
  const lines = diffLines(linesOf(before), linesOf(after));
  const { context = 3 } = options;
  const ranges: { readonly first: number; last: number }[] = [];
  lines.forEach(({ sign }, at) => {
    if (sign === ' ') return;
    const open = ranges.at(-1);
    if (open && at - open.last <= 2 * context + 1) open.last = at;
    else ranges.push({ first: at, last: at });
  });
  return ranges.map(({ first, last }) => ({
    path: pathAbove(lines, first),
    lines: lines.slice(Math.max(0, first - context), last + context + 1),
  }));
}

function diffLines(before: string[], after: string[]): readonly DiffLine[] {
  const parts = diffArrays(before, after, { maxEditLength });
  if (parts) return parts.flatMap(({ added, removed, value }) => signed(added ? '+' : removed ? '-' : ' ', value));
  const shorter = Math.min(before.length, after.length);
  let [head, tail] = [0, 0];
  while (head < shorter && before[head] === after[head]) head += 1;
  while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail += 1;
  return [
    ...signed(' ', before.slice(0, head)),
    ...signed('-', before.slice(head, before.length - tail)),
    ...signed('+', after.slice(head, after.length - tail)),
    ...signed(' ', after.slice(after.length - tail)),
  ];
}

function signed(sign: DiffLine['sign'], texts: readonly string[]): readonly DiffLine[] {
  return texts.map((text) => ({ sign, text }));
}

/** The column of a line's key, after the dashes of lists. */
const depthOf = (text: string): number => /^(?: |- )*/.exec(text)?.[0].length ?? 0;

function pathAbove(lines: readonly DiffLine[], at: number): string {
  let keys: string[] = [];
  let depth = depthOf(lines[at]?.text ?? '');
  for (let above = at - 1; above >= 0 && depth > 0; above--) {
    const text = lines[above]?.text ?? '';
    if (text.trim() === '' || depthOf(text) >= depth) continue;
    depth = depthOf(text);
    const [, key, block] = /^(.*?):( [|>]\S*)?$/.exec(text.slice(depth)) ?? [];
    // The lines of a text only look like keys.
    if (key !== undefined) keys = block ? [key] : [key, ...keys];
  }
  return keys.join('.');
}

import { RE2JS, RE2JSException } from 're2js';
import { patternCost } from './pattern-cost.ts';

export interface Pattern {
  /** The instructions of its program. Matching takes at most this many steps for each character. */
  readonly size: number;
  /** Its `patternCost`. */
  readonly cost: number;
  /** True if it matches a part of the text. */
  test(text: string): boolean;
  matchesWhole(text: string): boolean;
  /** The texts of the groups, the first at index 0, if it matches the whole text. */
  groupsOf(text: string): readonly string[] | undefined;
  /** The matches from left to right, at most `limit`. */
  findAll(text: string, limit?: number): readonly string[];
  /** Replaces each match. `$1`, `${name}` and `$$` mean the same as in Go. Undefined for over 64 matches, or 64 KiB of replacements. */
  replaceAll(text: string, template: string): string | undefined;
}

export interface PatternProblem {
  readonly problem: 'invalid' | 'too-large';
  readonly message: string;
}

/**
 * The most that an expression may cost, by `patternCost`. A `schema` is part of a CustomResourceDefinition or a policy, which
 * administrators write. Any user of a namespace writes the others. A `search` runs over gigabytes of logs.
 */
const limits = {
  schema: { maxCost: 50_000, maxSize: Number.POSITIVE_INFINITY },
  route: { maxCost: 2500, maxSize: Number.POSITIVE_INFINITY },
  search: { maxCost: 3000, maxSize: 150 },
} as const;

export type PatternUse = keyof typeof limits;

const compiled = createCache<Pattern | PatternProblem>(500_000);
const problems = createCache<PatternProblem | null>(8_000_000);

/** `onCompile` gets the cost before the work begins, and can throw to prevent it. It is not called for a known expression. */
export function compilePattern(
  source: string,
  use: PatternUse,
  onCompile?: (cost: number) => void,
): Pattern | PatternProblem {
  return compiled(`${use} ${source}`, () => {
    const pattern = compile(source, use, onCompile);
    // The floor limits the number of automatons, which grow while they match.
    return [pattern, Math.max(source.length, 'size' in pattern ? pattern.size : 0, use === 'schema' ? 1000 : 50)];
  });
}

/** For code that only checks expressions. It keeps no programs, so it remembers far more than `compilePattern`. */
export function patternProblem(source: string, use: PatternUse): PatternProblem | undefined {
  const found = problems(`${use} ${source}`, () => {
    const pattern = compile(source, use);
    return ['problem' in pattern ? pattern : null, source.length + 100];
  });
  return found ?? undefined;
}

const tooLarge: PatternProblem = { problem: 'too-large', message: 'error parsing regexp: expression too large' };
/** For an expression that begins with ^, the compiler tries a faster form, in a time cubic in the number of choices. */
const maxChoices = 64;

function compile(source: string, use: PatternUse, onCompile?: (cost: number) => void): Pattern | PatternProblem {
  const { maxCost, maxSize } = limits[use];
  const cost = source.length > maxCost ? source.length : patternCost(source);
  if (cost > maxCost) return tooLarge;
  onCompile?.(cost);
  // An empty group in front prevents that attempt. It would make a repetition at the start valid.
  const prefix = source.replace(/[^?*|]/g, '').length > maxChoices && !/^[?*+{]/.test(source) ? '()' : '';
  try {
    const regex = RE2JS.compile(prefix + source);
    return regex.programSize() > maxSize ? tooLarge : { cost, ...patternOf(regex, prefix ? 1 : 0, use === 'schema') };
  } catch (error) {
    if (!(error instanceof RE2JSException)) throw error;
    return { problem: 'invalid', message: error.message.replace(`\`${prefix}`, '`') };
  }
}

/** An automaton matches faster, but takes megabytes for some expressions. */
function patternOf(regex: RE2JS, ownGroups: number, usesAutomaton: boolean): Omit<Pattern, 'cost'> {
  return {
    size: regex.programSize(),
    test: (text) => (usesAutomaton ? regex.test(text) : regex.matcher(text).find()),
    matchesWhole: (text) => regex.matcher(text).matches(),
    groupsOf(text) {
      const matcher = regex.matcher(text);
      if (!matcher.matches()) return undefined;
      return Array.from({ length: matcher.groupCount() - ownGroups }, (_, i) => matcher.group(ownGroups + i + 1) ?? '');
    },
    findAll(text, limit = Number.POSITIVE_INFINITY) {
      const matcher = regex.matcher(text);
      const found: string[] = [];
      while (found.length < limit && matcher.find()) found.push(matcher.group() ?? '');
      return found;
    },
    replaceAll: (text, template) => replaceAll(regex, ownGroups, text, template),
  };
}

/** The search for each match can read the whole text. */
const maxReplacements = 64;
const maxReplacedLength = 65_536;

function replaceAll(regex: RE2JS, ownGroups: number, text: string, template: string): string | undefined {
  const matcher = regex.matcher(text);
  const named = new Map(Object.entries(regex.namedGroups()));
  let left = maxReplacedLength;
  const expand = (_: string, braced?: string, plain?: string): string => {
    const name = braced ?? plain;
    if (name === undefined) return '$';
    const index = /^\d+$/.test(name) ? Number(name) && Number(name) + ownGroups : named.get(name);
    const value = index === undefined || index > matcher.groupCount() || left < 0 ? '' : (matcher.group(index) ?? '');
    left -= value.length;
    return value;
  };
  let result = '';
  let end = 0;
  for (let count = 0; matcher.find(); count++) {
    // Go skips an empty match directly after another match.
    if (count > 0 && matcher.end() === end) continue;
    left -= template.length;
    result += text.slice(end, matcher.start()) + template.replaceAll(/\$(?:\$|\{(\w+)\}|(\w+))/g, expand);
    end = matcher.end();
    if (count >= maxReplacements || left < 0) return undefined;
  }
  return result + text.slice(end);
}

/** Drops the oldest entries when the sum of their weights passes the limit. */
function createCache<T>(maxWeight: number): (key: string, create: () => readonly [value: T, weight: number]) => T {
  const entries = new Map<string, readonly [value: T, weight: number]>();
  let total = 0;
  return (key, create) => {
    const known = entries.get(key);
    if (known) return known[0];
    const entry = create();
    entries.set(key, entry);
    total += entry[1];
    for (const [oldest, [, weight]] of entries) {
      if (total <= maxWeight) break;
      entries.delete(oldest);
      total -= weight;
    }
    return entry[0];
  };
}

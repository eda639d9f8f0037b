/** The costs of a Unicode class such as \pL, of one character of a range that ignores case, and of searching the end of [:name:]. */
const [unicodeClassCost, foldCost, nameSearchCost] = [100, 1 / 20, 1 / 100];
/** No character above this one has another case. */
const lastWithCase = 0x1e943;

const escaped = /\\(?:[pPx]\{[^}]{0,64}\}|[pP].|x..|[0-7]{1,3}|.?)/su.source;
const item = new RegExp(String.raw`\\Q.*?(?:\\E|$)|${escaped}|\(\?[a-zA-Z-]*\)|\{(\d+)(,?)(\d*)\}|\[\^?\]?|.`, 'suy');
const classItem = new RegExp(String.raw`\[:\^?[a-z]{1,6}:\]|(${escaped}|.)(?:-(${escaped}|[^\]]))?`, 'suy');
const classEnd = /]/y;

function matchAt(form: RegExp, source: string, at: number): RegExpExecArray | null {
  form.lastIndex = at;
  return form.exec(source);
}

/**
 * An upper bound for the work of compiling an expression, in instructions of its program. One takes about four microseconds. The
 * compiler itself cannot tell, because it writes out every repetition first. Takes a time linear in the length, also for invalid text.
 */
export function patternCost(source: string): number {
  const ignoresCase = /\(\?[a-zA-Z]*i/.test(source);
  const enclosing: number[] = [];
  // `size`: of the open group. `last`: of the item that a repetition would repeat. `parsing` does not grow with repetitions.
  let [size, last, parsing] = [0, 0, 0];
  for (let at = 0; at < source.length; ) {
    const [text = ' ', least, comma, most] = matchAt(item, source, at) ?? [];
    at += text.length;
    if (text === '(') {
      enclosing.push(size);
      [size, last] = [0, 0];
    } else if (text === ')') {
      last = size + 3;
      size = (enclosing.pop() ?? 0) + last;
    } else if (least !== undefined || '*+?'.includes(text)) {
      const count = Math.max(1, Number(most || least || 1));
      const choices = least === undefined || comma ? Math.max(2, count - Number(least ?? 0)) : 0;
      const repeated = Math.min(last * count + choices, Number.MAX_SAFE_INTEGER);
      [size, last] = [size + repeated - last, repeated];
    } else if (!text.startsWith('(?')) {
      if (text.startsWith('[')) {
        const { end, cost } = classAt(source, at, ignoresCase);
        [at, parsing] = [end, parsing + cost];
      } else if (/^\\p/i.test(text)) parsing += unicodeClassCost;
      last = text.startsWith('\\Q') ? text.length : text === '|' ? 2 : 1;
      size += last;
    }
  }
  return Math.ceil(Math.max(source.length, enclosing.reduce((sum, each) => sum + each, size) + parsing) + 4);
}

/** Reads the items of a class of characters, up to and including its bracket. */
function classAt(source: string, start: number, ignoresCase: boolean): { readonly end: number; readonly cost: number } {
  let [at, cost] = [start, 0];
  while (at < source.length && !matchAt(classEnd, source, at)) {
    const [text = ' ', low = '', high] = matchAt(classItem, source, at) ?? [];
    if (/\\p/i.test(text)) cost += unicodeClassCost;
    if (low === '[' && source[at + 1] === ':') cost += source.length * nameSearchCost;
    if (high !== undefined && ignoresCase)
      cost += Math.max(0, Math.min(codeOf(high, 0x1ff), lastWithCase) - codeOf(low, 0)) * foldCost;
    at += text.length;
  }
  return { end: at + 1, cost };
}

/** `short` stands for the escapes without braces, which are all below 0x200. */
function codeOf(character: string, short: number): number {
  if (character.startsWith('\\x{')) return Number.parseInt(character.slice(3), 16) || 0;
  return character.startsWith('\\') ? short : (character.codePointAt(0) ?? 0);
}

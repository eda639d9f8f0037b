/** Linux takes at most 6 MiB of arguments and variables. A small pod can expand to gigabytes, in the process that serves all pods. */
const maxCharacters = 8 << 20;

/** Returns a function that passes texts on, and throws when they are too large together. */
export function createSizeGuard(): (text: string) => string {
  let room = maxCharacters;
  return (text) => {
    // Each text also takes a pointer.
    room -= text.length + 8;
    if (room < 0) throw new Error('the variables or arguments expand to more than 8 MiB, which no process can take');
    return text;
  };
}

export function expandAll(words: readonly string[], variables: ReadonlyMap<string, string>): readonly string[] {
  const counted = createSizeGuard();
  return words.map((word) => counted(expand(word, (name) => variables.get(name))));
}

/**
 * Replaces each `$(NAME)` by its value. An unknown name stays unchanged. `$$(NAME)` is an escape for `$(NAME)`, and any other
 * `$` has no meaning. Throws if the result is too large.
 */
export function expand(text: string, lookup: (name: string) => string | undefined): string {
  const counted = createSizeGuard();
  const lastClose = text.lastIndexOf(')');
  let result = '';
  for (let at = 0; at < text.length; ) {
    const dollar = text.indexOf('$', at);
    if (dollar < 0 || dollar === text.length - 1) return result + text.slice(at);
    result += text.slice(at, dollar);
    const next = text.charAt(dollar + 1);
    if (next === '$') {
      result += '$';
      at = dollar + 2;
    } else if (next === '(') {
      const close = dollar > lastClose ? -1 : text.indexOf(')', dollar + 2);
      if (close < 0) {
        result += '$(';
        at = dollar + 2;
      } else {
        result += counted(lookup(text.slice(dollar + 2, close)) ?? text.slice(dollar, close + 1));
        at = close + 1;
      }
    } else {
      result += `$${next}`;
      at = dollar + 2;
    }
  }
  return result;
}

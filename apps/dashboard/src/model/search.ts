import UFuzzy from '@leeoniya/ufuzzy';

export interface Searchable {
  readonly title: string;
  /** Further words that find it, such as its kind and namespace. */
  readonly note: string;
  /** Words that put it first when they are typed exactly: 'po', 'deploy'. */
  readonly aliases?: readonly string[];
}

const fuzzy = new UFuzzy({ intraIns: 1 });

/** Exact names come first, then names that start with the text, then looser matches with the words in any order. */
export function search<T extends Searchable>(entries: readonly T[], input: string): readonly T[] {
  const text = input.trim().toLowerCase();
  if (!text) return entries;
  let found = entries.map((_, at) => at);
  const haystack = entries.map(({ title, note, aliases = [] }) => `${title} ${note} ${aliases.join(' ')}`);
  for (const word of text.split(/[\s/]+/).filter(Boolean))
    if (found.length > 0) found = fuzzy.filter(haystack, word, found) ?? [];
  const rank = ({ title, aliases }: T): number => {
    const name = title.toLowerCase();
    const words = text.split(/[\s/]+/);
    return aliases?.includes(text)
      ? 0
      : words.includes(name)
        ? 1
        : name.startsWith(text)
          ? 2
          : name.includes(text)
            ? 3
            : 4;
  };
  return found.flatMap((at) => entries[at] ?? []).sort((a, b) => rank(a) - rank(b) || a.title.length - b.title.length);
}

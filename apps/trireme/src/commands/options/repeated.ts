import { InvalidArgumentError, Option } from 'commander';

/** Parser for an option that may be repeated: checks each value and appends it. */
export function repeated<T>(parse: (text: string) => T): (text: string, before: readonly T[]) => readonly T[] {
  return (text, before) => [...before, parse(text)];
}

/** An option with a list of texts. */
export function repeatable(flags: string, description: string): Option {
  return new Option(flags, `${description}; can be repeated`).argParser(repeated(nonEmpty)).default([], 'none');
}

/** Accepts any text except an empty one, which usually comes from an unset shell variable. */
export function nonEmpty(text: string): string {
  if (text.trim() !== '') return text;
  throw new InvalidArgumentError('The value is empty. Check whether a shell variable is unset.');
}

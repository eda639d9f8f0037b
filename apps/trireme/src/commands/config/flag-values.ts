import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { ConfigValue } from '@trireme/adapter-installation';
import { InvalidArgumentError, type Option } from 'commander';

/** The key of an option in the configuration file. */
export function keyOf(option: Option): string {
  return option.long?.slice(2) ?? '';
}

/** Parses a value of the configuration file with the option's own parser. Relative paths start from `directory`. */
export function parseValue(option: Option, value: ConfigValue, directory: string): unknown {
  const texts = textsOf(option, value).map((text) => absolute(option, withOwnWords(option, text), directory));
  if (!option.isBoolean()) return parseAll(option, texts);
  if (texts[0] === 'true' || texts[0] === 'false') return texts[0] === 'true' || undefined;
  throw new InvalidArgumentError('Give true or false.');
}

/** Converts the values of a repeated flag to one value of the configuration file with the same effect. */
export function valueOfTexts(option: Option, given: readonly string[], directory: string): ConfigValue {
  const texts = given.map((text) => absolute(option, text, directory));
  if (isRepeatable(option)) return texts;
  const last = texts.slice(-1);
  return (isDeepStrictEqual(parseAll(option, texts), parseAll(option, last)) ? last : texts).join();
}

/** Makes a path absolute, because a service starts in the root directory. Other values stay unchanged. */
export function absolute(option: Option, text: string, directory: string): string {
  // An option takes a path if its placeholder has `path` or `file`. Keywords, like `external` in `<external|file>`, and '-' are not paths.
  const kinds = placeholderWords(option);
  const words = kinds.filter((kind) => kind !== 'path' && kind !== 'file');
  const isPath = words.length < kinds.length && text !== '-' && text.trim() !== '' && !words.includes(text);
  return isPath ? resolve(directory, text) : text;
}

function parseAll({ parseArg, defaultValue }: Option, texts: readonly string[]): unknown {
  return texts.reduce((before: unknown, text) => (parseArg ? parseArg(text, before) : text), defaultValue);
}

function isRepeatable({ description }: Option): boolean {
  return description.includes('repeatable');
}

/** Converts a value of the file to values of the flag. A list is repeated or joined with commas; `name: value` becomes `name=value`. */
function textsOf(option: Option, value: ConfigValue): readonly string[] {
  if (typeof value === 'string') return [value];
  const separator = placeholderWords(option).includes('thresholds') ? '<' : '=';
  const items = Array.isArray(value) ? value : Object.entries(value).map((pair) => pair.join(separator));
  return isRepeatable(option) ? items : [items.join()];
}

/** Translates YAML's booleans (true, yes, on and their opposites) to the spelling that the option accepts. */
function withOwnWords(option: Option, text: string): string {
  const isTrue = /^(true|yes|on)$/i.test(text);
  if (!isTrue && !/^(false|no|off)$/i.test(text)) return text;
  const words = placeholderWords(option);
  if (option.isBoolean() || words.includes('bool') || words.includes('boolean')) return String(isTrue);
  const own = isTrue ? 'on' : 'off';
  return words.includes(own) || option.argChoices?.includes(own) ? own : text;
}

function placeholderWords({ flags }: Option): readonly string[] {
  return /[<[](.*)[>\]]/.exec(flags)?.[1]?.split('|') ?? [];
}

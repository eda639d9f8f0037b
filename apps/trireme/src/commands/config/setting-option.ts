import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { ConfigValue } from '@trireme/adapter-installation';
import { invariant } from '@trireme/base';
import { type Setting, settingsOf, type Taker, type WrittenValue, writtenValue } from '@trireme/settings';
import { type Command, Option } from 'commander';
import { integerIn } from '../options/numbers.ts';
import { parsers } from './parsers.ts';

/** A row of the table of settings as a flag, and as a key of the configuration file. */
export class SettingOption extends Option {
  readonly setting: Setting;

  /** `key`: the present name of the flag, or the former one. */
  constructor(setting: Setting, key = setting.key) {
    const { type, placeholder, help, repeatable, preset, variable, conflicts = [], implies } = setting;
    super(`--${key} ${placeholder}`.trim(), repeatable ? `${help}; repeatable` : help);
    this.setting = setting;
    this.helpGroup(`${setting.title}:`)
      .hideHelp(key !== setting.key)
      .conflicts([...conflicts]);
    this.default(preset, defaultText(setting));
    if (Array.isArray(type)) this.choices(type);
    else if (typeof type === 'object' && 'from' in type) this.argParser(integerIn(type.from, type.to));
    else if (typeof type === 'string' && type !== 'switch') this.argParser<never>(parsers[type] as never);
    if (this.optional) this.preset('true');
    if (variable) this.env(variable);
    if (implies) this.implies(implies);
  }

  override attributeName(): string {
    return this.setting.name;
  }

  /** Parses a value of the configuration file. Relative paths start from `directory`. */
  parseValue(value: ConfigValue, directory: string): unknown {
    const texts = this.#textsOf(value).map((text) => this.absolute(this.#withOwnWords(text), directory));
    return this.isBoolean() ? parsers.switch(texts[0] ?? '', false) || undefined : this.#parseAll(texts);
  }

  /** Converts the values of a repeated flag to one value of the configuration file with the same effect. */
  valueOfTexts(given: readonly string[], directory: string): ConfigValue {
    const texts = given.map((text) => this.absolute(text, directory));
    if (this.setting.repeatable) return texts;
    const last = texts.slice(-1);
    return (isDeepStrictEqual(this.#parseAll(texts), this.#parseAll(last)) ? last : texts).join();
  }

  /** Makes a path absolute, because a service starts in the root directory. Other values stay unchanged. */
  absolute(text: string, directory: string): string {
    const { isPath, type } = this.setting;
    const isWord = text === '-' || text.trim() === '' || (type === 'cloudModule' && text === 'external');
    return isPath && !isWord ? resolve(directory, text) : text;
  }

  #parseAll(texts: readonly string[]): unknown {
    return texts.reduce((before: unknown, text) => this.parseArg?.(text, before) ?? text, this.defaultValue);
  }

  /** A list is repeated or joined with commas; `name: value` becomes `name=value`. */
  #textsOf(value: ConfigValue): readonly string[] {
    if (typeof value === 'string') return [value];
    const separator = this.setting.type === 'thresholds' ? '<' : '=';
    const items = Array.isArray(value) ? value : Object.entries(value).map((pair) => pair.join(separator));
    return this.setting.repeatable ? items : [items.join()];
  }

  /** Translates YAML's booleans (true, yes, on and their opposites) to the spelling that the option accepts. */
  #withOwnWords(text: string): string {
    const isTrue = /^(true|yes|on)$/i.test(text);
    if (!isTrue && !/^(false|no|off)$/i.test(text)) return text;
    if (this.isBoolean() || this.setting.type === 'boolean') return String(isTrue);
    const words = this.argChoices ?? this.setting.placeholder.slice(1, -1).split('|');
    return [String(isTrue), isTrue ? 'on' : 'off'].find((word) => words.includes(word)) ?? text;
  }
}

/** The default as the help shows it. Undefined if the setting is off or empty without a flag. */
export function defaultText(setting: Setting): string | undefined {
  const value = (setting.default ?? setting.preset ?? '') as WrittenValue;
  return setting.otherwise ?? (String(writtenValue(setting, value)) || undefined);
}

/** Created anew for each command, because commander changes them. */
export function optionsOf(taker: Taker): readonly SettingOption[] {
  return settingsOf(taker).flatMap((setting) =>
    [setting.key, setting.formerly ?? []].flat().map((key) => new SettingOption(setting, key)),
  );
}

export function withSettingsOf(taker: Taker, command: Command): Command {
  return optionsOf(taker).reduce((all, option) => all.addOption(option), command);
}

/** A setting of servers as the option of another command, with the words for that command. */
export function serverOption(key: string, words: Partial<Pick<Setting, 'help' | 'otherwise'>> = {}): SettingOption {
  const setting = settingsOf('server').find((each) => each.key === key);
  invariant(setting, `servers have the setting ${key}`);
  return new SettingOption({ ...setting, ...words, title: 'Options' });
}

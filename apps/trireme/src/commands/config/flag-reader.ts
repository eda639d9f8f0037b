import { dirname, resolve } from 'node:path';
import {
  type ConfigEntry,
  type ConfigSection,
  entriesFor,
  readConfig,
  type ServicePart,
} from '@trireme/adapter-installation';
import { CodedError, messageOf } from '@trireme/base';
import type { FlagReader } from '@trireme/machine';
import { Command, Option } from 'commander';
import { applyConfig, withReport } from './apply-config.ts';
import { optionsOf, type SettingOption, withSettingsOf } from './setting-option.ts';

/**
 * Lets `command` accept these options. Returns a function that gives the flags that it has parsed as entries, without the token.
 */
export function collectFlags(
  command: Command,
  options: readonly SettingOption[],
  directory: string,
): (section: ConfigSection) => readonly ConfigEntry[] {
  const given = new Map<SettingOption, readonly string[]>();
  for (const option of options) {
    if (command.options.some(({ long }) => long === option.long)) continue;
    const collector = new Option(option.flags, option.description).hideHelp(option.hidden);
    collector.helpGroup(`${option.setting.title}:`).default(undefined, option.defaultValueDescription);
    if (option.argChoices) collector.choices(option.argChoices);
    if (!option.required) collector.preset('true');
    const collect = (text: string): string => {
      option.parseArg?.(option.absolute(text, directory), option.defaultValue);
      given.set(option, [...(given.get(option) ?? []), text]);
      return text;
    };
    command.addOption(collector.argParser(collect));
  }
  return (section) =>
    [...given]
      .map(([option, texts]) => ({ section, key: option.name(), value: option.valueOfTexts(texts, directory) }))
      .filter(({ key }) => key !== 'token' && key !== 'token-file');
}

export const flagReader: FlagReader = {
  optionsOf(part, config) {
    const command = withSettingsOf(part, new Command(part));
    applyConfig(command, config);
    return command.opts() as never;
  },
  entriesOf(part, flags, directory) {
    const command = new Command().exitOverride().configureOutput({ writeErr: () => undefined });
    const entries = collectFlags(command.option('--config <file>').option('--no-config'), optionsOf(part), directory);
    try {
      const { config } = command.parse(flags, { from: 'user' }).opts<{ readonly config?: string | false }>();
      const inFile = config ? entriesFor(part, importConfig(resolve(directory, config))) : [];
      return [
        ...inFile.filter(({ key }) => optionOf(part, key)).map((entry) => ({ ...entry, section: part })),
        ...entries(part),
      ];
    } catch (cause) {
      throw new CodedError('bad-flag', `take over the flags of this machine's ${part}: ${messageOf(cause)}`, { cause });
    }
  },
};

/** The entries of a file with absolute paths, so that they mean the same in another file. */
export function importConfig(file: string): readonly ConfigEntry[] {
  const config = withReport(readConfig(file));
  // The machine's own file says where its data is.
  const k3sNotes = config.k3sNotes?.filter(({ key }) => key !== 'data-dir') ?? [];
  for (const part of ['server', 'agent'] as const) flagReader.optionsOf(part, { ...config, k3sNotes });
  return config.entries.map((entry) => {
    const option = optionOf('server', entry.key) ?? optionOf('agent', entry.key);
    return option && typeof entry.value === 'string'
      ? { ...entry, value: option.absolute(entry.value, dirname(config.file)) }
      : entry;
  });
}

function optionOf(part: ServicePart, key: string): SettingOption | undefined {
  return optionsOf(part).find((option) => option.name() === key);
}

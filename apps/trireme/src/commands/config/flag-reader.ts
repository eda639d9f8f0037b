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
import { registerAgent } from '../agent/command.ts';
import { registerServer } from '../server/command.ts';
import { applyConfig, optionsInFile } from './apply-config.ts';
import { absolute, keyOf, valueOfTexts } from './flag-values.ts';

/** A program with only `server` and `agent`, which has parsed nothing yet. */
export function createParts(): Command {
  const program = new Command();
  registerServer(program);
  registerAgent(program);
  return program;
}

/**
 * Lets `command` accept these options without showing them in its help. Returns a function that gives the flags that it has
 * parsed as entries, without the token.
 */
export function collectFlags(
  command: Command,
  options: readonly Option[],
  directory: string,
): (section: ConfigSection) => readonly ConfigEntry[] {
  const given = new Map<Option, readonly string[]>();
  for (const option of options) {
    if (command.options.some(({ long }) => long === option.long)) continue;
    const collector = new Option(option.flags, option.description).hideHelp();
    if (!option.required) collector.preset('true');
    const collect = (text: string): string => {
      option.parseArg?.(absolute(option, text, directory), option.defaultValue);
      given.set(option, [...(given.get(option) ?? []), text]);
      return text;
    };
    command.addOption(collector.argParser(collect));
  }
  return (section) =>
    [...given]
      .map(([option, texts]) => ({ section, key: keyOf(option), value: valueOfTexts(option, texts, directory) }))
      .filter(({ key }) => key !== 'token' && key !== 'token-file');
}

export const flagReader: FlagReader = {
  optionsOf(part, config) {
    const command = createParts().commands.find((each) => each.name() === part) as Command;
    applyConfig(command, config);
    return command.opts() as never;
  },
  entriesOf(part, flags, directory) {
    const command = new Command().exitOverride().configureOutput({ writeErr: () => undefined });
    const entries = collectFlags(
      command.option('--config <file>').option('--no-config'),
      optionsInFile(createParts(), part),
      directory,
    );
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
  has: (part, key) => optionOf(part, key) !== undefined,
};

/** The entries of a file with absolute paths, so that they mean the same in another file. */
export function importConfig(file: string): readonly ConfigEntry[] {
  const config = readConfig(file);
  for (const part of ['server', 'agent'] as const) flagReader.optionsOf(part, config);
  return config.entries.map((entry) => {
    const option = optionOf('server', entry.key) ?? optionOf('agent', entry.key);
    return option && typeof entry.value === 'string'
      ? { ...entry, value: absolute(option, entry.value, dirname(config.file)) }
      : entry;
  });
}

function optionOf(part: ServicePart, key: string): Option | undefined {
  return optionsInFile(createParts(), part).find((option) => keyOf(option) === key);
}

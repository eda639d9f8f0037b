import { dirname } from 'node:path';
import {
  type Config,
  type ConfigEntry,
  defaultConfigFile,
  entriesFor,
  readConfig,
  type ServicePart,
} from '@trireme/adapter-installation';
import { CodedError, messageOf, nearNames } from '@trireme/base';
import { settingsOf } from '@trireme/settings';
import type { Command } from 'commander';
import { file } from '../options/index.ts';
import { SettingOption } from './setting-option.ts';

/** `--config`, for `server` and `agent`. Values of the file apply where neither a flag nor a variable gives one. */
export function withConfig(command: Command): Command {
  return command
    .option(
      '--config <file>',
      `a YAML file with values for these flags (default: ${defaultConfigFile}, if it exists)`,
      file,
    )
    .option('--no-config', 'read no such file')
    .hook('preAction', () => {
      const { config = defaultConfigFile } = command.opts<{ readonly config?: string | false }>();
      if (config !== false) applyConfig(command, readConfig(config));
    });
}

/** `command`: `server` or `agent` after it has parsed its flags. */
export function applyConfig(command: Command, config: Config): void {
  const part = command.name() as ServicePart;
  for (const entry of config.entries) checkKey(config, entry);
  const options = command.options.filter((option) => option instanceof SettingOption);
  const isGiven = (name: string): boolean => ['cli', 'env'].includes(command.getOptionValueSource(name) ?? '');
  // Both options name one token.
  const hasToken = isGiven('token') || isGiven('tokenFile');
  for (const { key, value } of entriesFor(part, config.entries)) {
    const option = options.find((each) => each.name() === key);
    if (!option || isGiven(option.attributeName()) || (hasToken && /^token(-file)?$/.test(key))) continue;
    try {
      command.setOptionValueWithSource(
        option.attributeName(),
        option.parseValue(value, dirname(config.file)),
        'config',
      );
    } catch (cause) {
      const shown = key === 'token' ? '' : ` ${JSON.stringify(value)}`;
      throw new CodedError(
        'bad-config',
        `read ${config.file}: the value${shown} of "${key}" is invalid. ${messageOf(cause)}`,
        { cause },
      );
    }
  }
  followLinks(command, options, config);
}

/** commander applies `conflicts` and `implies` only to flags. */
function followLinks(command: Command, options: readonly SettingOption[], { file }: Config): void {
  const set = options.filter(
    (option) => !['default', undefined].includes(command.getOptionValueSource(option.attributeName())),
  );
  for (const option of set) {
    const other = set.find((each) => option.setting.conflicts?.includes(each.attributeName()));
    if (other)
      throw new CodedError('bad-config', `read ${file}: "${option.name()}" cannot be used with "${other.name()}"`);
    for (const [name, value] of Object.entries(option.setting.implies ?? {}))
      if (command.getOptionValue(name) === undefined) command.setOptionValueWithSource(name, value, 'implied');
  }
}

function checkKey({ file }: Config, { section, key }: ConfigEntry): void {
  const keysOf = (...parts: readonly ServicePart[]) => [
    ...new Set(parts.flatMap((part) => settingsOf(part).flatMap(({ key, formerly }) => [key, formerly ?? []].flat()))),
  ];
  const all = keysOf('server', 'agent');
  const known = section === 'shared' ? all : keysOf(section);
  if (known.includes(key)) return;
  const plain = key
    .replace(/^-+/, '')
    .replaceAll('_', '-')
    .replaceAll(/(?<=[a-z])[A-Z]/g, '-$&')
    .toLowerCase();
  const [near] = known.includes(plain)
    ? [plain]
    : nearNames(plain, section === 'shared' ? [...known, 'server', 'agent'] : known);
  const hint = near
    ? `Did you mean "${near}"?`
    : 'The keys are the flags of ./trireme server and ./trireme agent, without the dashes.';
  const problem = all.includes(key)
    ? `"${key}" is not a flag of the ${section}. Move it out of the section "${section}".`
    : `the key "${key}" is unknown. ${hint}`;
  throw new CodedError('bad-config', `read ${file}: ${problem}`);
}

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
import type { Command, Option } from 'commander';
import { file } from '../options/index.ts';
import { keyOf, parseValue } from './flag-values.ts';

/** commander's own fields, which its types leave out. */
type LinkedOption = Option & { readonly conflictsWith: readonly string[]; readonly implied?: object };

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

/** The options of a part that the file can set. */
export function optionsInFile(program: Command | null, part: ServicePart): readonly Option[] {
  const options = program?.commands.find((each) => each.name() === part)?.options ?? [];
  return options.filter((option) => option.attributeName() !== 'config');
}

/** `command`: `server` or `agent` of a program, after it has parsed its flags. */
export function applyConfig(command: Command, config: Config): void {
  const part = command.name() as ServicePart;
  for (const entry of config.entries) checkKey(command.parent, config, entry);
  const options = optionsInFile(command.parent, part) as readonly LinkedOption[];
  const isGiven = (name: string): boolean => ['cli', 'env'].includes(command.getOptionValueSource(name) ?? '');
  // Both options name one token.
  const hasToken = isGiven('token') || isGiven('tokenFile');
  for (const { key, value } of entriesFor(part, config.entries)) {
    const option = options.find((each) => keyOf(each) === key);
    if (!option || isGiven(option.attributeName()) || (hasToken && /^token(-file)?$/.test(key))) continue;
    try {
      command.setOptionValueWithSource(
        option.attributeName(),
        parseValue(option, value, dirname(config.file)),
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
function followLinks(command: Command, options: readonly LinkedOption[], { file }: Config): void {
  const set = options.filter(
    (option) => !['default', undefined].includes(command.getOptionValueSource(option.attributeName())),
  );
  for (const option of set) {
    const other = set.find((each) => option.conflictsWith.includes(each.attributeName()));
    if (other)
      throw new CodedError('bad-config', `read ${file}: "${keyOf(option)}" cannot be used with "${keyOf(other)}"`);
    for (const [name, value] of Object.entries(option.implied ?? {}))
      if (command.getOptionValue(name) === undefined) command.setOptionValueWithSource(name, value, 'implied');
  }
}

function checkKey(program: Command | null, { file }: Config, { section, key }: ConfigEntry): void {
  const keysOf = (...parts: readonly ServicePart[]) => [
    ...new Set(parts.flatMap((part) => optionsInFile(program, part).map(keyOf))),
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

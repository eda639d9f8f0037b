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
import { type K3sNote, settingsOf } from '@trireme/settings';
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
      if (config !== false) applyConfig(command, withReport(readConfig(config)));
    });
}

/** Prints what became of the keys of a file of k3s. `applyConfig` names those that stop the command. */
export function withReport(config: Config): Config {
  const rows = ['translated', 'needless', 'ignored'].flatMap((wanted) =>
    (config.k3sNotes ?? [])
      .filter(({ verdict }) => verdict === wanted)
      .map(({ verdict, key, text }) => `  ${verdict.padEnd(10)}  ${key} -> ${text}\n`),
  );
  if (rows.length > 0) process.stderr.write(`${config.file} has keys of k3s:\n${rows.join('')}`);
  return config;
}

/** `command`: `server` or `agent` after it has parsed its flags. */
export function applyConfig(command: Command, config: Config): void {
  const part = command.name() as ServicePart;
  const problems = [...config.entries.flatMap(keyProblems), ...(config.k3sNotes ?? []).flatMap(noteProblems)];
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
      problems.push(`the value${shown} of "${key}" is invalid. ${messageOf(cause)}`);
    }
  }
  if (problems.length > 0) throw new CodedError('bad-config', `read ${config.file}: ${problems.join('\n  ')}`);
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

function noteProblems({ key, verdict, text }: K3sNote): readonly string[] {
  if (verdict === 'unknown') return keyProblems({ section: 'shared', key });
  // If the directory is Trireme's, a start without it would create a new cluster.
  if (key === 'data-dir' && verdict === 'ignored')
    return [
      '"data-dir" stands among keys of k3s. Remove it if the directory is k3s\'s, or move it under "server:" or "agent:".',
    ];
  return verdict === 'refused' ? [`"${key}" of k3s cannot be honoured: ${text}.`] : [];
}

function keyProblems({ section, key }: Omit<ConfigEntry, 'value'>): readonly string[] {
  const keysOf = (...parts: readonly ServicePart[]) => [
    ...new Set(parts.flatMap((part) => settingsOf(part).flatMap(({ key, formerly }) => [key, formerly ?? []].flat()))),
  ];
  const all = keysOf('server', 'agent');
  const known = section === 'shared' ? all : keysOf(section);
  if (known.includes(key)) return [];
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
  return [problem];
}

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { flagTable } from '@trireme/etcd-server';
import type { Argument, Command, Option } from 'commander';
import { expect, it } from 'vitest';
import { flagReader } from './commands/config/flag-reader.ts';
import { createProgram } from './program.ts';

const released = new Map(
  readFileSync(join(import.meta.dirname, 'testdata/released-commands.txt'), 'utf8')
    .split('\n')
    .filter((line) => line.startsWith('trireme'))
    .map((line) => [line.slice(0, line.indexOf(':')), line.slice(line.indexOf(':') + 1).match(/\S+/g) ?? []]),
);
const program = createProgram();

function commandAt(path: string): Command | undefined {
  const inner = (command: Command | undefined, name: string) => command?.commands.find((each) => each.name() === name);
  return path.split(' ').slice(1).reduce(inner, program);
}

function takes({ argChoices }: Argument | Option, choices: string): boolean {
  return !argChoices || !choices || choices.split('|').every((choice) => argChoices.includes(choice));
}

function accepts(command: Command, word: string): boolean {
  const [, flag, bracket, position, many, choices = ''] =
    /^(-[\w-]+)?([<[])?(\d)?(\.\.\.)?:?(.*?)[>\]]?$/.exec(word) ?? [];
  if (!flag) {
    const argument = command.registeredArguments[Number(position) - 1];
    return (
      !!argument && (bracket === '<' || !argument.required) && (!many || argument.variadic) && takes(argument, choices)
    );
  }
  const option = command.options.find(({ long, short }) => flag === long || flag === short);
  const own = option?.required ? '<' : option?.optional ? '[' : undefined;
  return !!option && own === bracket && (!many || option.variadic) && takes(option, choices);
}

/** Commander does not know the flags of `store serve`. */
const ofServe = Object.entries(flagTable).map(([name, { kind }]) => `--${name}${kind === 'switch' ? '' : '<>'}`);

it('accepts every command, argument and flag of the earlier releases', () => {
  const lost = [...released].flatMap(([path, words]) => {
    const command = commandAt(path);
    if (!command) return [path];
    const others = path === 'trireme store serve' ? ofServe : [];
    return words.filter((word) => !others.includes(word) && !accepts(command, word)).map((word) => `${path} ${word}`);
  });
  expect([released.size, lost]).toEqual([95, []]);
});

// The file came with 0.3, whose keys are the flags of both commands.
it.each([
  ['server', 'agent'],
  ['agent', 'server'],
] as const)('knows every key of the %s in the configuration file', (section, other) => {
  const keys = (released.get(`trireme ${section}`) ?? []).map((word) => word.replace(/^--|[<[].*/g, ''));
  // The other part checks the keys of this section, and reads none of its values.
  const read = (...names: readonly string[]) =>
    flagReader.optionsOf(other, { file: '/config.yaml', entries: names.map((key) => ({ section, key, value: '' })) });
  expect(() => read(...keys.filter((key) => key !== 'config' && key !== 'no-config'))).not.toThrow();
  expect(() => read('nonsense')).toThrow('is unknown');
});

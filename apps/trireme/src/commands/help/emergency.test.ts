import type { Command } from 'commander';
import { expect, it, vi } from 'vitest';
import { createProgram } from '../../program.ts';
import { emergencyText } from './emergency.inlined.ts';

// test/machines runs the page's blocks on machines, which takes minutes. These tests notice a renamed command or flag at once.

/** The words after `trireme` in each block and each span of code. `$repository` and FLAGS stand for the flags of a repository. */
function commandLines(text: string): readonly string[] {
  const repository = /repository="(.*)"/.exec(text)?.[1] ?? '';
  return [...text.matchAll(/^ {4}m\d\$ (.*)$|`([^`]+)`/gm)]
    .flatMap(([, line, span]) => /(?:^|[ /])trireme ([^|>/][^|>]*)/.exec(line ?? span ?? '')?.[1]?.trim() ?? [])
    .map((line) => line.replace(/\$repository|FLAGS/, repository));
}

/** Removes the actions, and the checks of values: the page has placeholders, and files of other machines. */
function syntaxOnly(command: Command): Command {
  for (const each of [...command.options, ...command.registeredArguments]) delete each.parseArg;
  for (const each of command.commands) syntaxOnly(each.action(() => undefined));
  return command;
}

const lines = [...new Set(commandLines(emergencyText))];

it('finds the commands of blocks and of sentences', () => {
  expect(lines).toEqual(expect.arrayContaining(['recover --yes', 'user remove NAME']));
});

it.each(lines)('the program accepts "%s"', (line) => {
  expect(() => syntaxOnly(createProgram()).parse(line.split(' '), { from: 'user' })).not.toThrow();
});

it('"help emergency" prints the page without its markup', async () => {
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  await createProgram().parseAsync(['help', 'emergency'], { from: 'user' });
  const printed = write.mock.calls.map(([text]) => text).join('');
  write.mockRestore();
  expect(printed).toContain('\nOne server is down\n==================\n');
  expect(printed).toContain('\n    m1$ trireme recover --yes\n');
  expect(printed).toContain('failover (docs/guides/failover.md)');
  expect(printed).not.toMatch(/```|\*\*|\]\(|^#|^\|/m);
});

import { CommanderError } from 'commander';
import { expect, it, vi } from 'vitest';
import { argumentsOf, createProgram } from './program.ts';

async function typed(line: string) {
  const said: string[] = [];
  const write = (text: unknown): boolean => said.push(String(text)) > 0;
  const spies = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, 'write').mockImplementation(write));
  try {
    await createProgram().parseAsync(argumentsOf(line.split(' ')), { from: 'user' });
    return { exitCode: 0, said: said.join('') };
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    return { exitCode: error.exitCode, said: said.join('') };
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
}

it.each([
  ['help nope', 'there is no command "nope".'],
  ['help stats', 'there is no command "stats". Did you mean status?'],
  ['help store snapshto', 'there is no command "store snapshto". Did you mean snapshot?'],
  ['nope', "unknown command 'nope'"],
  ['store nope', "unknown command 'nope'"],
  ['up --nodes 0x2', "option '--nodes <n>' argument '0x2' is invalid. Give a whole number from 0 to 50."],
  ['up --nodes ', "option '--nodes <n>' argument '' is invalid."],
  ['up --port 80', "option '--port <port>' argument '80' is invalid."],
  ['up --oidc-isuer-url x', '(Did you mean --oidc-issuer-url?)'],
  ['setup --max-pod 1', '(Did you mean --max-pods?)'],
  ['up --timeout soon', 'Give a duration like 90s, 5m or 1h.'],
  ['down --name Shop', "option '--name <name>' argument 'Shop' is invalid."],
  ['logs kitchen', 'Allowed choices are up, server'],
  ['status all', 'too many arguments'],
  ['user create system:node:a --role view', "'system:node:a' is invalid for argument 'user'. Use at most 64 letters"],
  ['user create ann', "required option '--role <role>' not specified"],
  ['user create ann --role view --days 400', 'Give a whole number from 1 to 365.'],
  ['kubeconfig --merge --print', "cannot be used with option '--print'"],
])('refuses "%s" and says why', async (line, why) => {
  const { exitCode, said } = await typed(line);
  expect(exitCode).toBe(1);
  expect(said).toContain(why);
});

it.each([
  ['help', 'Usage: trireme [options] [command]'],
  ['help store snapshot save', 'Usage: trireme store snapshot save [options] <file>'],
  ['help store serve', '--listen-client-urls'],
])('"%s" prints the usage', async (line, usage) => {
  const { exitCode, said } = await typed(line);
  expect([exitCode, said.includes(usage)]).toEqual([0, true]);
});

it('groups the commands by task, and ends with the help for emergencies', async () => {
  const { said } = await typed('--help');
  expect(said).toMatch(/\nStart:\n {2}setup .*\nMaintain:\n {2}backup .*trireme help emergency\n$/s);
  expect(said).not.toContain('Internal');
});

it.each(['up', 'setup', 'server', 'agent'])('"%s --help" fits a screen, and --help-all has the rest', async (name) => {
  const { said } = await typed(`${name} --help`);
  const lines = said.split('\n');
  expect([lines.length <= 24, lines.filter((line) => line.length > 80)]).toEqual([true, []]);
  expect(said).toContain('--help-all');
  const all = await typed(`${name} --help-all`);
  const options = createProgram().commands.find((each) => each.name() === name)?.options ?? [];
  const missing = options.filter(({ flags }) => !all.said.includes(`\n  ${flags}`)).map(({ long }) => long);
  expect(missing).toEqual({ agent: [], setup: ['--token', '--history-retention'] }[name] ?? ['--history-retention']);
});

it.each(['version', '--version', '-v'])('"%s" prints the versions of the program and of Kubernetes', async (line) => {
  expect(await typed(line)).toEqual({
    exitCode: 0,
    said: expect.stringMatching(
      /^trireme \d+\.\d+\.\d+\+\S+ \(Kubernetes v1\.\d+\.\d+, Node\.js v[\d.]+, \w+ \w+\)\n$/,
    ),
  });
});

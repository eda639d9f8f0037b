import { nearNames } from '@trireme/base';
import type { Command } from 'commander';
import { examples } from '../options/index.ts';

export function registerHelp(program: Command): void {
  program
    .command('help')
    .argument('[command...]', 'the command, for example: store snapshot; or the word emergency')
    .description('print the usage of a command, or what to do in an emergency')
    .addHelpText('after', examples('help', 'help up', 'help store snapshot save', 'help emergency'))
    .action(async (words: readonly string[]) => {
      if (words.join(' ') !== 'emergency') return commandOf(program, words).outputHelp();
      const { emergencyText } = await import('./emergency.inlined.ts');
      process.stdout.write(emergencyText);
    });
}

/** Finds the command with these words. Exits with an error that names the first unknown word and similar commands. */
function commandOf(program: Command, words: readonly string[]): Command {
  let command = program;
  for (const [index, word] of words.entries()) {
    const next = command.commands.find((each) => each.name() === word);
    if (next) {
      command = next;
      continue;
    }
    const path = words.slice(0, index + 1).join(' ');
    const visible = command.createHelp().visibleCommands(command);
    const near = nearNames(word, [...visible.map((each) => each.name()), ...(index === 0 ? ['emergency'] : [])]);
    const hint = near.length > 0 ? ` Did you mean ${near.join(' or ')}?` : '';
    return program.error(`error: there is no command "${path}".${hint}`);
  }
  return command;
}

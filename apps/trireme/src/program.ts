import { withCommandName } from '@trireme/adapter-terminal';
import { Command } from 'commander';
import { commandGroups } from './commands/registry.ts';
import { optionText } from './terminal/option-text.ts';

/**
 * The command line of the whole product. Each subcommand is a line in commands/registry.ts, and imports its code when it runs.
 */
export function createProgram(): Command {
  const program = new Command('trireme')
    .description('A highly available Kubernetes-compatible cluster, in TypeScript from the Raft store to the kubelet.')
    .option('-v, --version', 'print the version')
    .showHelpAfterError('(run with --help for usage and examples)')
    .configureHelp({ optionDescription: optionText })
    .configureOutput({
      writeOut: (text) => process.stdout.write(withCommandName(text)),
      writeErr: (text) => process.stderr.write(withCommandName(text)),
    })
    .addHelpText('after', '\nIn an emergency: ./trireme help emergency')
    .enablePositionalOptions()
    .exitOverride();
  for (const [task, commands] of Object.entries(commandGroups)) {
    program.commandsGroup(`${task}:`);
    for (const register of commands) register(program);
  }
  // Without their arguments, the names leave room for the descriptions.
  program.configureHelp({ ...program.configureHelp(), subcommandTerm: (command) => command.name() });
  for (const command of withSubcommands(program)) command.helpCommand(false);
  return program;
}

/** Turns `-v` and `--version` into the command `version`, which commander's own option cannot do. */
export function argumentsOf(argv: readonly string[]): readonly string[] {
  const [first, ...rest] = argv;
  return first === '-v' || first === '--version' ? ['version', ...rest] : argv;
}

/** Commander's own `help` subcommands are switched off, because `help` is a command in the registry. */
function withSubcommands(command: Command): readonly Command[] {
  return command.commands.length === 0 ? [] : [command, ...command.commands.flatMap(withSubcommands)];
}

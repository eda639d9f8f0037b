import { defaultConfigFile, readConfig } from '@trireme/adapter-installation';
import type { SetupRequest } from '@trireme/machine';
import { readToken, type TokenSource } from '@trireme/membership/node';
import { type Command, Option } from 'commander';
import { withShortHelp } from '../../terminal/short-help.ts';
import { typedLine } from '../../terminal/typed-line.ts';
import { withReport } from '../config/apply-config.ts';
import { collectFlags, flagReader, importConfig } from '../config/flag-reader.ts';
import { optionsOf, serverOption } from '../config/setting-option.ts';
import { examples, file, timeout } from '../options/index.ts';

interface SetupOptions extends TokenSource {
  readonly config?: string;
  readonly allowOtherRelease?: boolean;
  readonly openPorts: boolean;
  readonly timeout: number;
}

export function registerSetup(program: Command): void {
  const command = program
    .command('setup')
    .description('make this machine a server and a node, as services that start at boot')
    .usage('[options] [flags of server and agent]')
    .addHelpText(
      'after',
      `${examples('setup', 'setup --join 10.0.0.1:6443 --token-file token')}

The first line creates a cluster, and prints the line for the other machines.
Flags are kept in ${defaultConfigFile}. Run setup again to change them,
or after you have edited that file.`,
    );
  withShortHelp(command, ['--join', '--token-file', '--tls-san', '--config']);
  const request = withSetupOptions(command);
  command.action(async () => {
    (await import('@trireme/adoption/record')).refuseDuringAdoption('setup');
    const { runSetup } = await import('@trireme/machine/setup');
    await runSetup(flagReader, request());
  });
}

/** Adds the options of `setup`. Returns a function that reads them, once the command line is parsed. */
export function withSetupOptions(command: Command): () => SetupRequest {
  command
    .option(
      '--token-file <path>',
      'a file with a token of the cluster to join, or - for standard input; an agent token makes a node only',
    )
    .addOption(new Option('--token <token>').env('TRIREME_TOKEN').hideHelp())
    .option('--config <file>', `a configuration file, also of k3s, whose values go into ${defaultConfigFile}`, file)
    .addOption(
      new Option('--timeout <duration>', 'how long to wait for the server, and for the node')
        .default(300_000, '5m')
        .argParser(timeout),
    )
    .option('--allow-other-release', 'take over data of another release, without the checks of upgrade')
    .option('--no-open-ports', "do not open the cluster's ports in ufw or firewalld");
  const dataDir = serverOption('data-dir', {
    help: 'the directory for server/ and agent/, or that of a part that has run before',
    otherwise: '/var/lib/trireme',
  });
  const flags = collectFlags(command, [dataDir, ...optionsOf('server'), ...optionsOf('agent')], '.');
  return () => {
    const options = command.opts<SetupOptions>();
    withReport(readConfig(defaultConfigFile));
    const given = [...(options.config ? importConfig(options.config) : []), ...flags('shared')];
    return {
      line: typedLine(process.argv),
      given,
      isFromFile: options.config !== undefined,
      token: readToken(options),
      allowsOtherRelease: options.allowOtherRelease,
      opensPorts: options.openPorts,
      timeoutMs: options.timeout,
    };
  };
}

import type { ServicePart } from '@trireme/adapter-installation';
import { withCommandName } from '@trireme/adapter-terminal';
import { Argument, type Command } from 'commander';
import { typedLine } from '../../terminal/typed-line.ts';
import { examples } from '../options/index.ts';
import { serviceFlags } from './service-flags.ts';

interface InstallOptions {
  readonly print?: boolean;
  readonly start: boolean;
  readonly allowOtherRelease?: boolean;
}

const part = (): Argument => new Argument('<part>', 'the part that this machine runs').choices(['server', 'agent']);

/** Runs members and nodes as system services. */
export function registerService(program: Command): void {
  const service = program.command('service').description('run a member or a node as a systemd service');
  service
    .command('install')
    .description('run `server` or `agent` with these flags now and after each boot')
    .option('--print', 'only print the unit')
    .option('--no-start', 'do not start the service before the next boot')
    .option('--allow-other-release', 'take over data of another release, without the checks of upgrade')
    .addArgument(part())
    .argument('[flags...]', 'flags of ./trireme server or ./trireme agent')
    .passThroughOptions()
    .allowUnknownOption()
    .addHelpText(
      'after',
      `${examples('service install server', 'service install agent --join 10.0.0.1:6443 --token-file token', 'service install --print server')}

The token, the proxy variables and the TRIREME_ variables of your environment go into /etc/trireme, which only root can read.
Run install again to change the flags. Pods and other processes of the service continue while it restarts.`,
    )
    .action(async (name: ServicePart, flags: readonly string[], options: InstallOptions) => {
      // A --print after `server` or `agent` arrives among their flags. Neither command has an option of that name.
      const rest = flags.filter((flag) => flag !== '--print');
      const run = {
        start: options.start,
        allowsOtherRelease: options.allowOtherRelease,
        print: options.print || rest.length < flags.length,
      };
      const request = { ...(await serviceFlags(program, name, rest)), ...run, line: typedLine(process.argv) };
      const { installService, thisHost } = await import('@trireme/machine/service');
      process.stdout.write(withCommandName(installService(thisHost(), request)));
    });
  service
    .command('uninstall')
    .description('stop and remove the service, and keep its data')
    .addArgument(part())
    .addHelpText('after', examples('service uninstall agent'))
    .action(async (name: ServicePart) => {
      const { thisHost, uninstallService } = await import('@trireme/machine/service');
      process.stdout.write(withCommandName(uninstallService(thisHost(), name)));
    });
}

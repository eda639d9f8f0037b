import type { ServerOptions } from '@trireme/server';
import { defaults } from '@trireme/settings';
import type { Command } from 'commander';
import { withShortHelp } from '../../terminal/short-help.ts';
import { withConfig } from '../config/apply-config.ts';
import { withSettingsOf } from '../config/setting-option.ts';
import { examples } from '../options/index.ts';

export function registerServer(program: Command): void {
  const common = ['--join', '--token-file', '--data-dir', '--tls-san', '--config'];
  withSettingsOf('server', withShortHelp(withConfig(program.command('server')), common))
    .description('run a control-plane member: store, apiserver, scheduler, controllers')
    .addHelpText(
      'after',
      `${examples('server', 'server --join 10.0.0.1:6443 --token-file token')}

The first line creates a cluster. ./trireme token prints the other lines.`,
    )
    .action(async (options: ServerOptions & { readonly config?: string | false }, command: Command) => {
      const defaulted = Object.keys(options).filter((name) => command.getOptionValueSource(name) === 'default');
      const { runServer } = await import('@trireme/server/server');
      await runServer({
        ...(options.config !== false && { manifestsDir: defaults.manifestsDir }),
        ...options,
        defaulted,
      });
    });
}

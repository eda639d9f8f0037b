import type { AgentOptions } from '@trireme/agent';
import type { Command } from 'commander';
import { withShortHelp } from '../../terminal/short-help.ts';
import { withConfig } from '../config/apply-config.ts';
import { withSettingsOf } from '../config/setting-option.ts';
import { examples } from '../options/index.ts';

export function registerAgent(program: Command): void {
  const common = ['--join', '--token-file', '--data-dir', '--node-name', '--node-ip', '--node-labels', '--config'];
  withSettingsOf('agent', withShortHelp(withConfig(program.command('agent')), common))
    .description('run a node: kubelet, service proxy, DNS and its own containerd')
    .addHelpText('after', examples('agent --join 10.0.0.1:6443 --token-file token'))
    .action(async (options: AgentOptions) => {
      const { runAgent } = await import('@trireme/agent/agent');
      await runAgent(options);
    });
}

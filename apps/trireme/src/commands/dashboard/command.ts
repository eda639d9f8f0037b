import type { Command } from 'commander';
import { examples, integerIn, withUserCluster } from '../options/index.ts';
import type { DashboardOptions } from './command-options.ts';

export function registerDashboard(program: Command): void {
  withUserCluster(
    program
      .command('dashboard')
      .description('open the dashboard in a browser, for this or any other Kubernetes cluster')
      .option('--no-open', 'print the address, and start no browser')
      .option('--port <port>', 'the port on 127.0.0.1 (default: a free one)', integerIn(0, 65_535))
      .addHelpText('after', examples('dashboard', 'dashboard --no-open --port 8800', 'dashboard --context production')),
  ).action(async (options: DashboardOptions) => {
    const { runDashboard } = await import('./run-dashboard.ts');
    await runDashboard(options);
  });
}

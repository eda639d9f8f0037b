import type { Command } from 'commander';
import { directory, examples } from '../options/index.ts';

export function registerKubectlPlugins(program: Command): void {
  program
    .command('kubectl-plugins')
    .description('install `kubectl why`, `kubectl blame` and `kubectl what-if`')
    .option('--dir <path>', 'a directory on PATH (default: ~/.local/bin)', directory)
    .option('--remove', 'remove them')
    .addHelpText('after', examples('kubectl-plugins', 'kubectl-plugins --dir /usr/local/bin'))
    .action(async (options: { readonly dir?: string; readonly remove?: boolean }) => {
      const { runKubectlPlugins } = await import('./run-kubectl-plugins.ts');
      runKubectlPlugins(options);
    });
}

import type { Command } from 'commander';
import { type ClusterOptions, examples, withCluster } from '../options/index.ts';

/** The keys that encrypt Secrets in the store. */
export function registerEncryption(program: Command): void {
  const encryption = program
    .command('encryption')
    .description('show and replace the key that encrypts Secrets in the store');
  const subcommand = (name: string, description: string, run: 'printStatus' | 'rotateKey' | 'rewriteObjects'): void => {
    withCluster(
      encryption
        .command(name)
        .description(description)
        .addHelpText('after', examples(`encryption ${name}`)),
      name === 'status' ? 'reads' : 'changes',
    ).action(async (options: ClusterOptions) => {
      const commands = await import('./run-encryption.ts');
      await commands[run](options);
    });
  };
  subcommand('status', 'print which keys encrypt how many objects', 'printStatus');
  subcommand('rotate', 'give the cluster a new key, and encrypt all Secrets with it', 'rotateKey');
  subcommand(
    'rewrite',
    'encrypt all objects as new ones are, after a change of --encryption-provider-config',
    'rewriteObjects',
  );
}

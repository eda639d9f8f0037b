import { type Command, Option } from 'commander';
import { type ClusterOptions, duration, examples, memberAddress, nonEmpty, withCluster } from '../options/index.ts';
import type { CreateTokenOptions, ListTokenOptions, TokenOptions } from './token-client.ts';

const ttl = (): Option =>
  new Option('--ttl <duration>', 'how long machines can join with the token')
    .default(24 * 3_600_000, '24h')
    .argParser(duration);

export function registerToken(program: Command): void {
  const token = withCluster(
    program
      .command('token')
      .description('print commands that join another member and another node')
      .option('--address <host:port>', 'the address of a member that the joining machine can reach', memberAddress)
      .addOption(ttl())
      .addHelpText('after', examples('token', 'token --address 10.0.0.1:6443', 'token --data-dir /srv/trireme')),
    'changes',
  ).action(async (options: TokenOptions) => {
    const { printToken } = await import('./print-token.ts');
    await printToken(options);
  });
  withCluster(
    token
      .command('create')
      .description('create a join token and print only the token, for --token-file')
      .addOption(
        new Option('--role <role>', 'what the joining machine will run').choices(['agent', 'server']).default('agent'),
      )
      .addOption(ttl())
      .option('--description <text>', 'a note for `token list`', nonEmpty)
      .addHelpText('after', examples('token create > token', 'token create --role server --ttl 1h')),
    'changes',
  ).action(async (options: CreateTokenOptions) => {
    const { runCreate } = await import('./manage-tokens.ts');
    await runCreate(options);
  });
  withCluster(
    token
      .command('list')
      .description('list the join tokens, without their secrets')
      .addOption(new Option('-o, --output <format>', 'the output format').choices(['text', 'json']).default('text'))
      .addHelpText('after', examples('token list', 'token list -o json')),
    'reads',
  ).action(async (options: ListTokenOptions) => {
    const { runList } = await import('./manage-tokens.ts');
    await runList(options);
  });
  withCluster(
    token
      .command('revoke')
      .description('revoke join tokens; machines that have joined stay')
      .argument('<id...>', 'ids from `token list`')
      .addHelpText('after', examples('token revoke 3f9a0c12de')),
    'changes',
  ).action(async (ids: readonly string[], options: ClusterOptions) => {
    const { runRevoke } = await import('./manage-tokens.ts');
    await runRevoke(ids, options);
  });
}

import type { Command } from 'commander';
import { type ClusterOptions, examples, nonEmpty, withCluster } from '../options/index.ts';

export function registerMember(program: Command): void {
  const member = program.command('member').description('list, find and remove members of the control plane');
  withCluster(
    member.command('list').description('list the members').addHelpText('after', examples('member list')),
    'reads',
  ).action(async (options: ClusterOptions) => {
    const { listMembers } = await import('./manage-members.ts');
    await listMembers(options);
  });
  withCluster(
    member
      .command('find')
      .description(
        'find the other members after all have got new addresses; a member that moves alone needs no command',
      )
      .argument('<address...>', 'the new IP addresses of the other members, in any order')
      .addHelpText('after', examples('member find 10.0.1.2 10.0.1.3')),
    'changes',
  ).action(async (addresses: readonly string[], options: ClusterOptions) => {
    const { findMembers } = await import('./manage-members.ts');
    await findMembers(addresses, options);
  });
  withCluster(
    member
      .command('remove')
      .description('remove a member for good; its server ends')
      .argument('<name>', 'its name or id in `member list`', nonEmpty)
      .addHelpText('after', examples('member remove server-3')),
    'changes',
  ).action(async (name: string, options: ClusterOptions) => {
    const { removeMember } = await import('./manage-members.ts');
    await removeMember(name, options);
  });
}

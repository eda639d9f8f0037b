import { type Command, InvalidArgumentError } from 'commander';
import {
  type ClusterOptions,
  examples,
  integerIn,
  memberAddress,
  newFile,
  nonEmpty,
  withCluster,
} from '../options/index.ts';
import type { CreateUserOptions } from './run-user.ts';

/** The longest life of a certificate that the cluster signs. */
const mostDays = 365;

export function registerUser(program: Command): void {
  const user = program.command('user').description('give people access to a cluster, each with a role of their own');
  registerCreate(user);
  registerList(user);
  registerRemove(user);
}

function registerCreate(user: Command): void {
  withCluster(
    user
      .command('create')
      .description('create a user and write a kubeconfig with a certificate of their own')
      .argument('<user>', 'the name, such as ann or ann@example.com', userName)
      .requiredOption('--role <role>', 'view, edit, admin, cluster-admin or any other ClusterRole', nonEmpty)
      .option('--namespace <namespace>', 'the only namespace for the role (default: the whole cluster)', nonEmpty)
      .option('--days <n>', 'how long the certificate is valid', integerIn(1, mostDays), 30)
      .option('--out <file>', 'the kubeconfig to write (default: USER.kubeconfig)', newFile)
      .option(
        '--address <host:port>',
        "the address of the API for the user's machine (default: the one that this command uses)",
        memberAddress,
      )
      .addHelpText(
        'after',
        examples(
          'user create ann --role view',
          'user create bob --role edit --namespace shop --days 90 --out bob.yaml',
        ),
      ),
    'changes',
  ).action(async (name: string, options: CreateUserOptions) => {
    const { runCreate } = await import('./run-user.ts');
    await runCreate(name, options);
  });
}

function registerList(user: Command): void {
  withCluster(
    user.command('list').description('print the users, their roles and the end of their certificates'),
    'reads',
  ).action(async (options: ClusterOptions) => {
    const { runList } = await import('./run-user.ts');
    await runList(options);
  });
}

function registerRemove(user: Command): void {
  withCluster(
    user
      .command('remove')
      .description("end a user's role at once")
      .argument('<user>', 'a name that `user list` prints', userName),
    'changes',
  ).action(async (name: string, options: ClusterOptions) => {
    const { runRemove } = await import('./run-user.ts');
    await runRemove(name, options);
  });
}

/** Common names have at most 64 characters. Components of the cluster are known by names that begin with 'system:' or 'kube'. */
function userName(text: string): string {
  if (!/^[\w][\w.@-]{0,63}$/.test(text))
    throw new InvalidArgumentError('Use at most 64 letters, digits and the characters . _ @ -, like ann@example.com.');
  if (/^kube/i.test(text))
    throw new InvalidArgumentError('Names that begin with "kube" belong to parts of the cluster.');
  return text;
}

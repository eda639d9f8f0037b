import type { ClusterChoice } from '@trireme/dev-cluster';
import { type Command, InvalidArgumentError } from 'commander';
import { examples, integerIn, memberAddress, newFile, nonEmpty, withLocalCluster } from '../options/index.ts';
import type { CreateUserOptions } from './command-options.ts';

/** The longest life of a certificate that the cluster signs. */
const mostDays = 365;

export function registerUser(program: Command): void {
  const user = program.command('user').description('give people access to a cluster, each with a role of their own');
  registerCreate(user);
  registerList(user);
  registerRemove(user);
}

function registerCreate(user: Command): void {
  withLocalCluster(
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
        "the address of the API for the user's machine (default: that of this machine's kubeconfig)",
        memberAddress,
      )
      .addHelpText(
        'after',
        examples(
          'user create ann --role view',
          'user create bob --role edit --namespace shop --days 90 --out bob.yaml',
        ),
      ),
  ).action(async (name: string, options: CreateUserOptions) => {
    const { runCreate } = await import('./run-user.ts');
    await runCreate(name, options);
  });
}

function registerList(user: Command): void {
  withLocalCluster(
    user.command('list').description('print the users, their roles and the end of their certificates'),
  ).action(async (options: ClusterChoice) => {
    const { runList } = await import('./run-user.ts');
    await runList(options);
  });
}

function registerRemove(user: Command): void {
  withLocalCluster(
    user
      .command('remove')
      .description("end a user's role at once")
      .argument('<user>', 'a name that `user list` prints', userName),
  ).action(async (name: string, options: ClusterChoice) => {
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

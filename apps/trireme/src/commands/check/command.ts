import { type Command, Option } from 'commander';
import { clusterPodRange, directory, examples, serviceRange, withCluster, withUserCluster } from '../options/index.ts';
import type { CheckClusterOptions, CheckHostOptions } from './command-options.ts';

export function registerCheck(program: Command): void {
  const check = program.command('check').description('check this machine or a running cluster');
  check
    .command('host')
    .description('check whether this machine can be a server and a node')
    .addOption(
      new Option('--role <role>', 'what the machine is meant for').choices(['both', 'server', 'node']).default('both'),
    )
    .option('--data-dir <path>', 'the directory whose disk is checked', directory, '/var/lib/trireme')
    .option('--pod-cidr <cidr>', 'the address range of all pods', clusterPodRange, '10.244.0.0/16')
    .option('--service-cidr <cidr>', 'the address range of services', serviceRange, '10.96.0.0/16')
    .option('--wireguard', 'also check what a node with --node-routes wireguard needs')
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `${examples('check host', 'check host --role node --json')}

Changes no setting. Names each obstacle and its remedy, and exits with 1 if there is one.`,
    )
    .action(async (options: CheckHostOptions) => {
      const { runCheckHost } = await import('./check-host.ts');
      await runCheckHost(options);
    });
  withCluster(
    check
      .command('security')
      .description('check the cluster against the CIS Kubernetes Benchmark')
      .option('--json', 'print the result as JSON')
      .addHelpText(
        'after',
        `${examples('check security', 'check security --json', 'check security --data-dir /srv/trireme')}

Changes nothing. A check passes only if it measured something. Exits with 1 if a check fails.
Files are checked on this machine only, so run it on each machine that has a member.
With only a kubeconfig, what needs a machine's files or processes is reported as not measured.`,
      ),
    'reads',
  ).action(async (options: CheckClusterOptions) => {
    const { checkSecurity } = await import('./check-security.ts');
    await checkSecurity(options);
  });
  withUserCluster(
    check
      .command('resilience')
      .description('let a copy of the cluster lose each node in turn, and name what would not come back')
      .option('--json', 'print the result as JSON')
      .addHelpText(
        'after',
        `${examples('check resilience', 'check resilience --json --kubeconfig ~/.kube/config')}

Only reads the cluster, which can be any Kubernetes. Exits with 1 if a loss leaves a pod without a place or a claim without its data.`,
      ),
    'reads',
  ).action(async (options: CheckClusterOptions) => {
    const { runCheckResilience } = await import('../on-simulated-cluster.ts');
    await runCheckResilience(options);
  });
}

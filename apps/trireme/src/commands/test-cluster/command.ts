import type { Command } from 'commander';
import { examples, integerIn, repeatable } from '../options/index.ts';
import type { TestClusterFlags } from './run-test-cluster.ts';

export function registerTestCluster(program: Command): void {
  program
    .command('test-cluster')
    .description('run a command with a cluster in memory, which its tests can break through a control endpoint')
    .argument(
      '[command...]',
      'gets $KUBECONFIG; without it, the path of the kubeconfig is printed, and the cluster serves until it is ended',
    )
    .option('--members <n>', 'the number of members of the control plane', integerIn(1, 9), 1)
    .option('--nodes <n>', 'the number of simulated nodes', integerIn(0, 500), 1)
    .option('--port <port>', 'the port of the API on 127.0.0.1 (default: a free one)', integerIn(1, 65_535))
    .addOption(repeatable('-f, --filename <path>', 'first apply a manifest, or a directory of them'))
    .option('-R, --recursive', 'also read the directories within a directory of manifests')
    .passThroughOptions()
    .addHelpText(
      'after',
      examples('test-cluster -- go test ./...', 'test-cluster --nodes 3 -f crds -- pytest', 'test-cluster'),
    )
    .action(async (command: readonly string[], flags: TestClusterFlags) => {
      const { runTestCluster } = await import('./run-test-cluster.ts');
      await runTestCluster(command, flags);
    });
}

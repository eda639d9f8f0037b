import type { Command } from 'commander';
import { Option } from 'commander';
import { examples, withLocalCluster } from '../options/index.ts';
import type { KubeconfigOptions } from './run-kubeconfig.ts';

export function registerKubeconfig(program: Command): void {
  withLocalCluster(
    program
      .command('kubeconfig')
      .description("print the path of the administrator's kubeconfig, or add the cluster to your own")
      .option('--print', 'print the content of the file')
      .addOption(
        new Option(
          '--merge',
          'add the cluster to the first file in KUBECONFIG, or to ~/.kube/config, as the current context; `down --purge` removes it',
        ).conflicts('print'),
      )
      .addHelpText(
        'after',
        `${examples('kubeconfig --merge')}\n  export KUBECONFIG=$(./trireme kubeconfig)\n  ./trireme kubeconfig --print > cluster.yaml`,
      ),
    ({ merge }) => (merge ? 'saves' : 'reads'),
  ).action(async (options: KubeconfigOptions) => {
    const { runKubeconfig } = await import('./run-kubeconfig.ts');
    await runKubeconfig(options);
  });
}

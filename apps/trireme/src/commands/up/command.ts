import type { UpOptions } from '@trireme/dev-cluster';
import { type Command, Option } from 'commander';
import { egressOption } from '../options/egress.ts';
import {
  clusterPodRange,
  examples,
  historyMaxAge,
  historyMaxSize,
  historyRetention,
  integerIn,
  runtimeConfig,
  serviceRange,
  timeout,
  withContainers,
  withControlPlane,
  withName,
} from '../options/index.ts';

export function registerUp(program: Command): void {
  withName(
    withContainers(
      withControlPlane(
        program
          .command('up')
          .description('create or start a cluster on this machine, and wait until it is ready')
          .addOption(new Option('--members <n>', 'control-plane members (default: 3)').argParser(integerIn(1, 7)))
          .addOption(new Option('--nodes <n>', 'nodes (default: 2)').argParser(integerIn(0, 50)))
          .addOption(
            new Option('--runtime <kind>', 'the container runtime (default: containerd if it can run here)').choices([
              'containerd',
              'simulated',
            ]),
          )
          .addOption(
            new Option('--port <port>', 'the port of the API (default: 6443, or the next free block)').argParser(
              integerIn(1024, 65000),
            ),
          )
          .option(
            '--pod-cidr <cidr>',
            'the address range of all pods, or one of each IP family, for a new cluster (default: a free range)',
            clusterPodRange,
          )
          .option(
            '--service-cidr <cidr>',
            'the address range of services, or one of each IP family, for a new cluster (default: a free range)',
            serviceRange,
          )
          .addOption(historyMaxAge())
          .addOption(historyMaxSize())
          .addOption(historyRetention("backups of the cluster's store"))
          .addOption(runtimeConfig())
          .addOption(egressOption())
          .option('--no-install', 'do not install missing system packages')
          .addOption(
            new Option('--timeout <duration>', 'how long to wait until the cluster is ready')
              .default(180_000, '3m')
              .argParser(timeout),
          )
          .addHelpText(
            'after',
            examples(
              'up',
              'up --members 1 --nodes 1',
              'up --name other --runtime simulated',
              'up --history-retention 24h',
              'up --pod-cidr 10.244.0.0/16,fd00:10:244::/56 --service-cidr 10.96.0.0/16,fd00:10:96::/112',
            ),
          ),
      ),
    ),
  ).action(async (options: UpOptions) => {
    const { runUp } = await import('@trireme/dev-cluster/up');
    await runUp(options);
  });
}

import { readFileSync } from 'node:fs';
import { readKubeconfig } from '@trireme/adapter-credentials';
import { homeOf, mergedNames, mergeKubeconfig, rememberMerged, userKubeconfig } from '@trireme/dev-cluster';
import type { ClusterOptions } from '../options/index.ts';

export interface KubeconfigOptions extends ClusterOptions {
  readonly print?: boolean;
  readonly merge?: boolean;
}

export async function runKubeconfig(options: KubeconfigOptions): Promise<void> {
  const cluster = options.target();
  const { kubeconfig: own, name: clusterName } = cluster;
  if (!options.merge) {
    process.stdout.write(options.print ? readFileSync(own, 'utf8') : `${own}\n`);
    return;
  }
  const file = userKubeconfig(own);
  const names = mergedNames(clusterName);
  const before = await mergeKubeconfig(file, names, readKubeconfig(own, clusterName));
  if (cluster.keeper) rememberMerged(homeOf(clusterName), file);
  const back =
    before === '' || before === names.context ? '' : ` Switch back with: kubectl config use-context ${before}`;
  process.stderr.write(`Context "${names.context}" is in ${file} and is now the current one.${back}\n`);
}

/** A whole cluster in this process: cluster-process.ts NODES KUBECONFIG. Sends a message once all nodes are ready. */
import { writeFileSync } from 'node:fs';
import { createCluster } from '@trireme/cluster/node';

const [nodes, kubeconfigFile = ''] = process.argv.slice(2);
// Node writes no profile if a signal ends it.
process.on('SIGTERM', () => process.exit());
const cluster = await createCluster({ nodes: Number(nodes), https: true });
writeFileSync(kubeconfigFile, cluster.kubeconfig, { mode: 0o600 });
process.send?.('ready');

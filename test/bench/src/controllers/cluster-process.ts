/** A whole cluster in this process: cluster-process.ts NODES KUBECONFIG CLONE. Sends a message once all nodes are ready. */
import { writeFileSync } from 'node:fs';
import { importClusterLibrary } from './cluster-library.ts';

const [nodes, kubeconfigFile = '', root = ''] = process.argv.slice(2);
const { createCluster } = await importClusterLibrary(root);
// Node writes no profile if a signal ends it.
process.on('SIGTERM', () => process.exit());
const cluster = await createCluster({ nodes: Number(nodes), https: true });
writeFileSync(kubeconfigFile, cluster.kubeconfig, { mode: 0o600 });
process.send?.('ready');

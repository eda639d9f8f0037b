import type { SimulatedCluster } from '@trireme/cluster/node';
import { configmaps, secrets } from '@trireme/cluster/resources';
import { recordOf } from '@trireme/helm-releases/test-records';
import { administrator, clientOf } from './served-cluster.ts';

const namespace = 'default';

/** The release "wiki", whose upgrade has failed, and the uninstalled "forum". */
export async function installReleases(cluster: SimulatedCluster): Promise<void> {
  const client = clientOf(cluster, administrator('deploy-bot'));
  const [maps, records] = [client.resource(configmaps), client.resource(secrets)];
  const deploy = async (name: string, number: number, status: string, theme: string, description: string) => {
    const metadata = { namespace, name };
    const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { theme } };
    await maps.patch(metadata, { type: 'apply', body }, { fieldManager: 'helm' });
    const values = { theme, database: { host: 'db', password: `hunter${number}` } };
    return await records.create(recordOf(metadata, number, status, { values, objects: [body], description }));
  };
  await deploy('wiki', 1, 'deployed', 'light', 'Install complete');
  await deploy('wiki', 2, 'failed', 'dark', 'Upgrade "wiki" failed: context deadline exceeded');
  await deploy('forum', 1, 'deployed', 'light', 'Install complete');
  const { metadata } = await records.update(recordOf({ namespace, name: 'forum' }, 1, 'uninstalling'));
  await maps.delete({ namespace, name: 'forum' });
  await records.delete(metadata);
}

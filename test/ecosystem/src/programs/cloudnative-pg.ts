import assert from 'node:assert/strict';
import { eventually } from '@trireme/programs';
import type { Pod } from '@trireme/schema/types/core/v1';
import { type Cluster, startCluster } from '../cluster.ts';
import type { Image } from '../image.ts';
import { goProgram } from '../sources/go.ts';
import { postgresImage, postgresName } from '../storage/postgres-image.ts';
import type { Program } from '../trial.ts';

const version = '1.30.2';
const module = `github.com/cloudnative-pg/cloudnative-pg@v${version}`;

export const cloudNativePg: Program = {
  name: 'cloudnative-pg',
  version,
  async run(trial) {
    const manifest = trial.given(`cloudnative-pg/releases/cnpg-${version}.yaml`);
    const images = [await operatorImage(), await postgresImage()];
    const cluster = await startCluster(trial, { nodes: 2 });
    await cluster.load(...images);
    await trial.check('the manifest installs', async () => {
      await cluster.kustomize([manifest]);
      await cluster.until('condition=Available', '-n cnpg-system deployment/cnpg-controller-manager');
    });
    await trial.check('a primary and a replica start', async () => {
      // The webhook's Service may have no endpoint yet.
      await eventually('create the database', () => cluster.apply(database).then(() => true));
      await untilHealthy(cluster, 'db-1');
      await sql(cluster, 'db-2', "create table notes as select 'first' as note");
    });
    await trial.check('the replica takes over from a killed primary, with its rows', async () => {
      await cluster.kubectl('delete pod db-1 --grace-period=1');
      await untilHealthy(cluster, 'db-2');
      await sql(cluster, 'db-1', "insert into notes values ('second')");
      assert.equal(await sql(cluster, 'db-1', 'select note from notes order by 1'), 'first\nsecond\n');
    });
    await trial.check("a drain of the primary's node waits for a switchover", async () => {
      const node = (await cluster.get<Pod>('pod/db-2')).spec?.nodeName;
      await cluster.kubectl(`drain ${node} --pod-selector=cnpg.io/cluster=db --delete-emptydir-data --timeout=10m`);
      assert.equal(await cluster.kubectl('get cluster/db -o jsonpath={.status.currentPrimary}'), 'db-1');
      await cluster.kubectl(`uncordon ${node}`);
      await untilHealthy(cluster, 'db-1');
      assert.equal(await sql(cluster, 'db-2', 'select count(*) from notes'), '2\n');
    });
  },
};

async function operatorImage(): Promise<Image> {
  const path = `/operator/manager_${process.arch === 'x64' ? 'amd64' : process.arch}`;
  return {
    name: `ghcr.io/cloudnative-pg/cloudnative-pg:${version}`,
    files: { [path]: await goProgram({ module, package: './cmd/manager' }) },
    links: { '/manager': path },
  };
}

const database = {
  apiVersion: 'postgresql.cnpg.io/v1',
  kind: 'Cluster',
  metadata: { name: 'db' },
  spec: {
    instances: 2,
    imageName: postgresName,
    storage: { size: '1Gi' },
    affinity: { podAntiAffinityType: 'required' },
    postgresql: { synchronous: { method: 'any', number: 1, dataDurability: 'preferred' } },
  },
};

async function untilHealthy({ kubectl }: Cluster, primary: string): Promise<void> {
  const fields = ['currentPrimary', 'readyInstances', 'phase'].map((field) => `{.status.${field}}`).join();
  await eventually(
    `${primary} is the primary of a healthy cluster`,
    async () => {
      assert.equal(await kubectl(`get cluster/db -o jsonpath=${fields}`), `${primary},2,Cluster in healthy state`);
      return true;
    },
    600_000,
  );
}

/** Runs a statement as an application does: from a pod, through the Service of the primary. */
async function sql({ kubectl }: Cluster, pod: string, statement: string): Promise<string> {
  const uri = atob(await kubectl('get secret/db-app -o jsonpath={.data.uri}'));
  return await kubectl(['exec', pod, '-c', 'postgres', '--', 'psql', uri, '-Atc', statement]);
}

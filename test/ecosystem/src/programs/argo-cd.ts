import assert from 'node:assert/strict';
import { join } from 'node:path';
import { eventually } from '@trireme/programs';
import { type Cluster, startCluster } from '../cluster.ts';
import { commit, gitImage, repositoryUrl } from '../git-server.ts';
import type { Image } from '../image.ts';
import { condaPackages } from '../sources/conda.ts';
import type { Program } from '../trial.ts';
import { ingressOf, serverOf, untilServed, webServer } from '../web-server.ts';

const version = '3.3.6';

export const argoCd: Program = {
  name: 'argo-cd',
  version,
  async run(trial) {
    const manifest = trial.given('argo-cd/core-install.yaml');
    const git = await gitImage();
    const images = await imagesOf(git);
    const cluster = await startCluster(trial);
    const { kubectl, until } = cluster;
    await cluster.load(git, ...images);
    await cluster.apply(...serverOf('git', { image: git.name }));
    await trial.check('the manifest installs', async () => {
      await kubectl('create namespace argocd');
      await cluster.kustomize([manifest], { namespace: 'argocd' });
      // The controller needs this key, which only the API server of a full installation creates.
      await kubectl('patch -n argocd secret/argocd-secret -p {"stringData":{"server.secretkey":"unused"}}');
      await kubectl('rollout status -n argocd deployments,statefulsets --timeout=10m');
    });
    await until('condition=Available', 'deployment/git');
    const [address = ''] = await cluster.nodeAddresses();
    const ingress = ingressOf('shop', 'shop.test');
    await trial.check('a commit is deployed after its hook, and is synced and healthy', async () => {
      const revision = await commit(cluster, [...webServer('shop', 'first'), ingress, leftover, hook]);
      await cluster.apply(project, application);
      await untilSynced(cluster, revision);
      await untilServed('first', address, 'http://shop.test/');
      assert.equal(await kubectl('logs job/migrate'), 'migrated\n');
    });
    await trial.check('the next commit is rolled out, and the object that it lacks is pruned', async () => {
      await kubectl('get configmap/leftover');
      const revision = await commit(cluster, [...webServer('shop', 'second'), ingress]);
      await kubectl('annotate -n argocd application/shop argocd.argoproj.io/refresh=normal');
      await untilSynced(cluster, revision);
      await untilServed('second', address, 'http://shop.test/');
      await kubectl('wait --for=delete configmap/leftover');
    });
    await trial.check('a change by hand is undone', async () => {
      await kubectl('set env deployment/shop PAGE=by-hand');
      await until('jsonpath={.spec.template.spec.containers[0].env[0].value}=second', 'deployment/shop');
    });
    await trial.check('deleting the Application deletes its objects', async () => {
      await kubectl('delete -n argocd application/shop');
      assert.equal(await kubectl('get deployment/shop service/shop ingress/shop --ignore-not-found'), '');
    });
  },
};

/** The command `argocd` is also each server of Argo CD, by the name under which it starts. */
async function imagesOf(git: Image): Promise<readonly Image[]> {
  const bin = join(await condaPackages(`argocd-cli=${version}`, 'redis-server=8.8.0', 'coreutils=9.5'), 'bin');
  const servers = ['repo-server', 'application-controller', 'applicationset-controller'];
  return [
    {
      name: `quay.io/argoproj/argocd:v${version}`,
      // The manifest gives cp an option that busybox lacks.
      programs: { ...git.programs, '/usr/local/bin/argocd': join(bin, 'argocd'), '/bin/cp': join(bin, 'cp') },
      links: Object.fromEntries(servers.map((server) => [`/usr/local/bin/argocd-${server}`, 'argocd'])),
      texts: { '/etc/passwd': 'argocd:x:999:999::/home/argocd:/bin/sh\n' },
      shell: true,
      env: { ARGOCD_GPG_ENABLED: 'false' },
      user: '999',
    },
    {
      name: 'public.ecr.aws/docker/library/redis:8.2.3-alpine',
      programs: { '/redis-server': join(bin, 'redis-server') },
      entrypoint: ['/redis-server'],
    },
  ];
}

async function untilSynced({ kubectl }: Cluster, revision: string): Promise<void> {
  const fields = ['sync.revision', 'sync.status', 'health.status', 'operationState.phase', 'conditions'];
  const path = fields.map((field) => `{.status.${field}}`).join();
  await eventually(`sync ${revision}`, async () => {
    const status = await kubectl(`get -n argocd application/shop -o jsonpath=${path}`);
    assert.equal(status, `${revision},Synced,Healthy,Succeeded,`);
    return true;
  });
}

const leftover = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'leftover' } };
const containers = [{ name: 'migrate', image: 'trireme.local/busybox', command: ['echo', 'migrated'] }];
const hook = {
  apiVersion: 'batch/v1',
  kind: 'Job',
  metadata: { name: 'migrate', annotations: { 'argocd.argoproj.io/hook': 'PreSync' } },
  spec: { template: { spec: { restartPolicy: 'Never', containers } } },
};

const apiVersion = 'argoproj.io/v1alpha1';
const metadata = { name: 'shop', namespace: 'argocd' };
const destination = { server: 'https://kubernetes.default.svc', namespace: 'default' };
const project = { apiVersion, kind: 'AppProject', metadata, spec: { sourceRepos: ['*'], destinations: [destination] } };
const application = {
  apiVersion,
  kind: 'Application',
  metadata: { ...metadata, finalizers: ['resources-finalizer.argocd.argoproj.io'] },
  spec: {
    project: 'shop',
    source: { repoURL: repositoryUrl, path: '.', targetRevision: 'main' },
    destination,
    syncPolicy: { automated: { prune: true, selfHeal: true } },
  },
};

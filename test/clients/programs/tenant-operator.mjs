// An operator on the official client, with the bug that its argument names. For each Tenant it keeps a ConfigMap, one
// Job, and an entry in the shared ConfigMap "registry".
import { setTimeout as sleep } from 'node:timers/promises';
import { BatchV1Api, CoreV1Api, CustomObjectsApi, KubeConfig, makeInformer } from '@kubernetes/client-node';

const [bug] = process.argv.slice(2);
const namespace = 'default';
const tenants = { group: 'example.com', version: 'v1', namespace, plural: 'tenants' };
const config = new KubeConfig();
config.loadFromDefault();
const [core, batch, objects] = [CoreV1Api, BatchV1Api, CustomObjectsApi].map((api) => config.makeApiClient(api));
const path = `/apis/example.com/v1/namespaces/${namespace}/tenants`;
const informer = makeInformer(config, path, () => objects.listNamespacedCustomObject(tenants));

function unlessExists(error) {
  if (error.code !== 409) throw error;
}

async function reconcile(name) {
  const tenant = informer.get(name, namespace);
  if (!tenant || tenant.status?.seeded) return;
  if (bug === 'stuck-finalizer' && !tenant.metadata.finalizers) {
    tenant.metadata.finalizers = ['example.com/never-removed'];
    Object.assign(tenant, await objects.replaceNamespacedCustomObject({ ...tenants, name, body: tenant }));
  }
  while (bug === 'hot-loop') await objects.replaceNamespacedCustomObject({ ...tenants, name, body: tenant });
  const ownerReferences = [{ apiVersion: 'example.com/v1', kind: 'Tenant', name, uid: tenant.metadata.uid }];

  const settings = { name: `tenant-${name}`, ...(bug !== 'no-owner' && { ownerReferences }) };
  const created = core.createNamespacedConfigMap({ namespace, body: { metadata: settings } });
  await (bug === 'exists-is-fatal' ? created : created.catch(unlessExists));

  const registry = await core.readNamespacedConfigMap({ namespace, name: 'registry' });
  const metadata = bug === 'lost-update' ? { name: 'registry' } : registry.metadata;
  const data = { ...registry.data, [name]: tenant.spec.plan };
  await core.replaceNamespacedConfigMap({ namespace, name: 'registry', body: { metadata, data } });

  const named = bug === 'generated-name' ? { generateName: `${name}-` } : { name };
  const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'seed', image: 'example/seed' }] } };
  const job = { metadata: { ...named, ownerReferences }, spec: { template } };
  await batch.createNamespacedJob({ namespace, body: job }).catch(unlessExists);

  await objects.replaceNamespacedCustomObjectStatus({
    ...tenants,
    name,
    body: { ...tenant, status: { seeded: true } },
  });
}

const busy = new Set();
async function work({ metadata: { name } }) {
  if (busy.has(name)) return;
  busy.add(name);
  for (;;) {
    try {
      await reconcile(name);
      break;
    } catch (error) {
      console.error(`reconcile ${name}: ${error.code ?? error.message}`);
      await sleep(500);
    }
  }
  busy.delete(name);
}

informer.on('add', work);
informer.on('update', work);
informer.on('error', () => setTimeout(() => informer.start(), 500));
await informer.start();

import { fromUtf8, toBase64, utf8 } from '@trireme/base';
import { createCluster, type FetchHandler, type SimulatedCluster } from '@trireme/cluster/node';
import { configmaps } from '@trireme/schema/resources';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

const configuration = (namespace: string, failurePolicy = 'Fail'): string => `
  apiVersion: admissionregistration.k8s.io/v1
  kind: MutatingWebhookConfiguration
  metadata: { name: hooks }
  webhooks:
    - name: hooks.example.com
      clientConfig: { service: { namespace: ${namespace}, name: hooks, path: /mutate } }
      rules: [{ operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [configmaps] }]
      failurePolicy: ${failurePolicy}
      sideEffects: None
      admissionReviewVersions: [v1]
      timeoutSeconds: 7
`;

const podAndService = `
apiVersion: v1
kind: Pod
metadata: { name: hooks, labels: { app: hooks } }
spec: { containers: [{ name: hooks, image: example/hooks }] }
---
apiVersion: v1
kind: Service
metadata: { name: hooks }
spec: { selector: { app: hooks }, ports: [{ port: 443, targetPort: 8443 }] }
`;

/** The answer of a webhook that adds a label. */
function labelled(review: string): string {
  const { request } = JSON.parse(review) as { request: { uid: string } };
  const patch = toBase64(utf8(JSON.stringify([{ op: 'add', path: '/metadata/labels', value: { seen: 'yes' } }])));
  const response = { uid: request.uid, allowed: true, patchType: 'JSONPatch', patch };
  return JSON.stringify({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response });
}

const webhook: FetchHandler = async (request) => new Response(labelled(await request.text()));

describe('webhooks in a cluster on a virtual clock', () => {
  let cluster: SimulatedCluster;
  let created = 0;

  beforeAll(async () => {
    const serve = (_port: number, _path: string, _container: unknown, request?: { body: Uint8Array }) =>
      request?.body.length ? { status: 200, body: labelled(fromUtf8(request.body)) } : { status: 200, body: 'ready' };
    cluster = await createCluster({ time: 'virtual', images: { 'example/hooks': { serve } } });
  });
  afterAll(() => cluster.stop());

  const create = () =>
    cluster.client.resource(configmaps).create({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: `a-${++created}`, namespace: 'default' },
    });

  it('can be functions of the test', async () => {
    const end = cluster.serve({ namespace: 'shop', service: 'hooks' }, webhook);
    await cluster.apply(configuration('shop'));
    expect((await create()).metadata.labels).toEqual({ seen: 'yes' });
    end();
    await expect(create()).rejects.toThrow('service "hooks" not found');
  });

  it('end at their timeout if they hang', async () => {
    const end = cluster.serve({ namespace: 'shop', service: 'hooks' }, () => new Promise(() => undefined));
    const startMs = cluster.time.monotonic();
    await expect(create()).rejects.toThrow('context deadline exceeded');
    expect(cluster.time.monotonic() - startMs).toBeGreaterThanOrEqual(7000);
    end();
  });

  it('can run in a simulated pod', async () => {
    await cluster.apply(podAndService);
    await cluster.apply(configuration('default'));
    const labels = await cluster.waitFor('the pod to answer', async () => (await create()).metadata.labels);
    expect(labels).toEqual({ seen: 'yes' });
  });
});

import { utf8 } from '@trireme/base';
import { createCluster } from '@trireme/cluster/node';
import { events, ingressclasses } from '@trireme/schema/resources';
import type { Ingress } from '@trireme/schema/types/networking/v1';
import { expect, it } from 'vitest';

const ingress = (name: string, annotations: Readonly<Record<string, string>>, ingressClassName?: string): Ingress => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'Ingress',
  metadata: { name, namespace: 'default', annotations },
  spec: { ingressClassName, defaultBackend: { service: { name: 'web', port: { number: 80 } } } },
});

it('a guard is reported to the client and by events, also to the Ingress that loses its path', async () => {
  await using cluster = await createCluster({ time: 'virtual' });
  await cluster.waitFor(
    'the default class',
    async () => (await cluster.client.resource(ingressclasses).list()).items[0],
  );
  const create = async (object: Ingress): Promise<string | undefined> => {
    const request = {
      method: 'POST',
      path: '/apis/networking.k8s.io/v1/namespaces/default/ingresses',
      headers: { 'content-type': 'application/json' },
    };
    const { headers } = await cluster.run(
      cluster.transport.request({ ...request, body: utf8(JSON.stringify(object)) }),
    );
    return headers.warning;
  };
  const eventOf = (name: string, reason: string) =>
    cluster.waitFor(`${reason} of ${name}`, async () => {
      const { items } = await cluster.client.resource(events).list({ namespace: 'default' });
      return items.find((each) => each.involvedObject.name === name && each.reason === reason);
    });
  const guard = { 'nginx.ingress.kubernetes.io/auth-type': 'basic' };
  expect(await create(ingress('foreign', guard, 'kong'))).toMatch(/IngressClass .*kong.* does not exist/);
  await eventOf('foreign', 'ClassNotServed');
  expect(await create(ingress('open', {}))).toBeUndefined();
  await eventOf('open', 'BackendNotFound');
  expect(await create(ingress('guarded', guard, 'traefik'))).toMatch(/auth-type.*asks for a login.*503/);
  expect(await eventOf('guarded', 'ProtectionUnavailable')).toMatchObject({ type: 'Warning' });
  await eventOf('open', 'PathConflict');
});

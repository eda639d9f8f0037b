import { createSystemTime } from '@trireme/adapter-system';
import { fromUtf8, utf8 } from '@trireme/base';
import { createCluster } from '@trireme/cluster/node';
import { type HttpTransport, readBody } from '@trireme/ports';
import { expect, it } from 'vitest';
import { createRoutes } from './routes.ts';

function get(transport: HttpTransport, path: string) {
  const session = { cluster: 'other', namespace: 'default', login: 'none' } as const;
  const deps = { files: () => undefined, time: createSystemTime(), status: async () => ({}) };
  const routes = createRoutes({ ...deps, sessionOf: () => session, transportOf: () => transport });
  return routes({ method: 'GET', path, headers: {} }, { address: '127.0.0.1:1' });
}

it.each(['text/html', 'text/javascript', 'image/svg+xml', 'application/json+html'])(
  "turns a pod's answer of type %s into text without effects",
  async (type) => {
    const sent = { 'content-type': type, 'set-cookie': 'a=b', location: '/', 'content-security-policy': '' };
    const pod = { request: async () => ({ status: 200, headers: sent, body: utf8('<script>') }) };
    const { headers } = await get(pod, '/k8s/api/v1/namespaces/default/pods/web/proxy/');
    expect(headers['content-type']).toBe('text/plain; charset=utf-8');
    expect(headers['content-security-policy']).toMatch(/^sandbox;/);
    expect([headers['set-cookie'], headers.location]).toEqual([undefined, undefined]);
  },
);

it('explains objects of a server without the subresource', async () => {
  await using cluster = await createCluster({ nodes: 1 });
  const request: HttpTransport['request'] = (sent) =>
    cluster.transport.request({ ...sent, path: sent.path.replace(/\/why$/, '/unknown') });
  for (const path of [
    '/api/v1/namespaces/default',
    '/api/v1/namespaces/default/services/kubernetes',
    '/apis/rbac.authorization.k8s.io/v1/clusterroles/system%3Anode',
  ]) {
    const { body } = await get({ request }, `/why${path}`);
    expect(fromUtf8((await readBody(body, 1e6)) ?? utf8(''))).toContain('"kind":"Explanation"');
  }
});

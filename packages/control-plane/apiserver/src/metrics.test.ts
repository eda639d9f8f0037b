import { kubernetesVersion } from '@trireme/base/kubernetes-release';
import { createMetrics } from '@trireme/base/metrics';
import { builtinKinds } from '@trireme/kinds';
import { beforeEach, describe, expect, it } from 'vitest';
import type { AuditEvent } from './audit/audit-event.ts';
import { parseRuntimeConfig } from './catalogue/runtime-config.ts';
import { createPeak } from './metrics/request-metrics.ts';
import { configMap, startTestServer, type TestServer } from './testing/harness.ts';

const maps = '/api/v1/namespaces/default/configmaps';
let test: TestServer;

beforeEach(async () => {
  test = await startTestServer();
});

/** The lines of one name, each as its labels that are not empty, and its value. */
async function series(name: string): Promise<readonly string[]> {
  const { text } = await test.ask('GET', '/metrics');
  const lines = text.split('\n').filter((line) => line.startsWith(`${name}{`) || line.startsWith(`${name} `));
  const isPlain = (label: string): boolean => !label.endsWith('=""') && label !== 'component="apiserver"';
  return lines.map((line) =>
    line.slice(name.length).replace(/\{(.*)\}/, (_all, labels: string) => `{${labels.split(',').filter(isPlain)}}`),
  );
}

const total = 'apiserver_request_total';

describe('requests are counted', () => {
  it.each([
    ['GET', `${maps}/a`, 'verb="GET",version="v1",resource="configmaps",scope="resource",code="200"'],
    ['HEAD', `${maps}/a`, 'verb="GET",version="v1",resource="configmaps",scope="resource",code="200"'],
    ['GET', `${maps}/none`, 'verb="GET",version="v1",resource="configmaps",scope="resource",code="404"'],
    ['GET', maps, 'verb="LIST",version="v1",resource="configmaps",scope="namespace",code="200"'],
    ['GET', '/api/v1/configmaps', 'verb="LIST",version="v1",resource="configmaps",scope="cluster",code="200"'],
    [
      'DELETE',
      `${maps}/a?dryRun=All`,
      'verb="DELETE",dry_run="All",version="v1",resource="configmaps",scope="resource",code="200"',
    ],
    [
      'GET',
      '/api/v1/namespaces/default/pods/p/log',
      'verb="CONNECT",version="v1",resource="pods",subresource="log",scope="resource",code="404"',
    ],
    ['GET', '/readyz', 'verb="GET",subresource="/readyz",code="200"'],
    ['GET', '/no/such/path', 'verb="GET",code="404"'],
    ['GET', '/apis/no.such/v1/things/x', 'verb="GET",code="404"'],
    ['BREW', '/', 'verb="other",code="200"'],
  ])('%s %s', async (method, path, labels) => {
    await test.ask('POST', maps, configMap('a'));
    await test.ask(method, path);
    expect(await series(total)).toContain(`{${labels}} 1`);
  });

  it('while they are in flight', async () => {
    await test.ask('POST', maps, configMap('a'));
    expect(await series('apiserver_current_inflight_requests')).toContain('{request_kind="mutating"} 1');
  });

  it('and an apply has its own verb', async () => {
    const headers = { 'content-type': 'application/apply-patch+yaml' };
    await test.ask('PATCH', `${maps}/b?fieldManager=m`, configMap('b'), { headers });
    expect((await series(total)).join()).toContain('verb="APPLY"');
  });
});

it('a watch is counted while it is open, and so are its events', async () => {
  const watch = await test.watch(`${maps}?watch=1&resourceVersion=0`);
  await test.ask('POST', maps, configMap('a'));
  await watch.take();
  const labels = 'verb="WATCH",version="v1",resource="configmaps",scope="namespace"';
  expect(await series('apiserver_longrunning_requests')).toEqual([`{${labels}} 1`]);
  expect(await series('apiserver_watch_events_total')).toEqual(['{version="v1",resource="configmaps"} 1']);
  await test.time.advance(3000);
  watch.close();
  await test.time.settle();
  expect(await series('apiserver_longrunning_requests')).toEqual([`{${labels}} 0`]);
  expect(await series('apiserver_request_duration_seconds_sum')).toContain(`{${labels}} 3`);
});

it('the size of a list is that of the whole answer', async () => {
  for (let i = 0; i < 5; i++) await test.ask('POST', maps, configMap(`m${i}`, { x: 'y'.repeat(200_000) }));
  const { text } = await test.ask('GET', maps);
  const labels = 'verb="LIST",version="v1",resource="configmaps",scope="namespace"';
  expect(await series('apiserver_response_sizes_sum')).toContain(`{${labels}} ${text.length}`);
});

it('the bodies of accepted writes are measured', async () => {
  const map = configMap('a', { x: 'y'.repeat(60_000) });
  await test.ask('POST', maps, map);
  expect((await test.ask('POST', maps, map)).status).toBe(409);
  expect(await series('apiserver_request_body_size_bytes_sum')).toContain(
    `{resource="configmaps",verb="create"} ${JSON.stringify(map).length}`,
  );
});

it('lists show how many objects they read and return, from the cache and from the store', async () => {
  for (const name of ['a', 'b', 'c']) await test.ask('POST', maps, configMap(name));
  const { json } = await test.ask('GET', `${maps}?fieldSelector=metadata.name!=a`);
  await test.ask('GET', `${maps}?limit=1&resourceVersionMatch=Exact&resourceVersion=${json.metadata?.resourceVersion}`);
  const counts = async (prefix: string) => {
    const names = ['total', 'fetched_objects_total', 'evaluated_objects_total', 'returned_objects_total'];
    const all = await Promise.all(names.map((name) => series(`${prefix}_${name}`)));
    return all.map((lines) => lines.find((line) => line.includes('configmaps'))?.split(' ')[1]);
  };
  expect(await counts('apiserver_cache_list')).toEqual(['1', '3', '3', '2']);
  expect(await counts('apiserver_storage_list')).toEqual(['1', '2', '1', '1']);
});

it('each step before the handler is timed', async () => {
  const counts = async () => await series('apiserver_request_filter_duration_seconds_count');
  const before = await counts();
  const oneMore = before.map((line) => line.replace(/\d+$/, (count) => String(Number(count) + 1)));
  expect(before.join()).toMatch(/"authentication".*"priorityandfairness".*"authorization"/);
  expect(await counts()).toEqual(oneMore);
});

it('objects, authentication and admission plugins are measured', async () => {
  expect(await series('apiserver_storage_size_bytes')).toEqual([
    expect.stringMatching(/storage_cluster_id="etcd-0"} \d+$/),
  ]);
  await test.ask('POST', maps, configMap('a'));
  await test.ask('GET', maps, undefined, { user: { name: 'jane@example.com' } });
  // The server has a ConfigMap of its own, with the day since which it tracks the use of tokens.
  expect(await series('apiserver_storage_objects')).toContain('{resource="configmaps"} 2');
  expect(await series('authenticated_user_requests')).toContain('{username="email_id"} 1');
  expect(await series('authorization_attempts_total')).toContain('{result="no-opinion"} 1');
  const admission = (await series('apiserver_admission_controller_admission_duration_seconds_count')).join();
  expect(admission).toMatch(/name="NamespaceLifecycle",operation="CREATE",rejected="false",type="(admit|validate)"/);
  expect((await series('kubernetes_build_info'))[0]).toContain(`git_version="${kubernetesVersion}"`);
});

it('requests to the store are counted by operation', async () => {
  await test.ask('POST', maps, configMap('a'));
  await test.ask('PUT', `${maps}/a`, configMap('a', { x: 'y' }));
  await test.ask('GET', `${maps}/a`);
  await test.ask('DELETE', `${maps}/a`);
  const counted = (await series('etcd_requests_total')).filter((line) => line.includes('configmaps'));
  const of = (operation: string): string => `{operation="${operation}",resource="configmaps"}`;
  expect(counted.map((line) => line.split(' ')[0]).sort()).toEqual(['create', 'delete', 'get', 'update'].map(of));
  expect(await series('etcd_request_duration_seconds_count')).toContain(`${of('create')} 2`);
});

it('deprecated APIs are shown once they are used, and marked in the audit log', async () => {
  const events: AuditEvent[] = [];
  const audit = {
    policy: { rules: [{ level: 'Metadata' as const }] },
    sink: { write: (event: AuditEvent) => void events.push(event) },
  };
  const runtimeConfig = parseRuntimeConfig('storage.k8s.io/v1beta1=true', builtinKinds);
  test = await startTestServer({ options: { audit, runtimeConfig } });
  for (const path of [maps, '/api/v1/endpoints', '/apis/storage.k8s.io/v1beta1/volumeattributesclasses'])
    await test.ask('GET', path);
  expect(events.at(-1)?.annotations).toMatchObject({ 'k8s.io/deprecated': 'true', 'k8s.io/removed-release': '1.37' });
  expect(await series('apiserver_requested_deprecated_apis')).toEqual([
    '{version="v1",resource="endpoints"} 1',
    '{group="storage.k8s.io",version="v1beta1",resource="volumeattributesclasses",removed_release="1.37"} 1',
  ]);
});

it('steps of admission and changes in the store are counted', async () => {
  await test.ask('POST', '/api/v1/namespaces/absent/secrets', { metadata: { name: 'a' } });
  await test.ask('POST', '/api/v1/namespaces/default/secrets', { metadata: { name: 'a' } });
  await test.ask('DELETE', '/api/v1/namespaces/default/secrets/a');
  await test.time.settle();
  expect(await series('apiserver_admission_step_admission_duration_seconds_count')).toEqual(
    expect.arrayContaining([
      '{operation="CREATE",rejected="true",type="admit"} 1',
      '{operation="DELETE",rejected="false",type="validate"} 1',
    ]),
  );
  expect(await series('apiserver_storage_events_received_total')).toContain('{resource="secrets"} 2');
});

it('the remaining life of client certificates is measured', async () => {
  const certificate = { commonName: 'ann', organizations: [], fingerprint: 'f', notAfterMs: test.time.now() + 90_000 };
  await test.server.handler({ method: 'GET', path: '/version', headers: {} }, { address: 'local', certificate });
  expect(await series('apiserver_client_certificate_expiration_seconds_sum')).toEqual([' 90']);
});

it('/metrics includes the metrics of the process', async () => {
  const metrics = createMetrics();
  metrics.counter('own_total', 'Own.').of().add(3);
  test = await startTestServer({ options: { metrics } });
  expect(await series('own_total')).toEqual([' 3']);
});

it('/metrics/slis has the health checks', async () => {
  const { text } = await test.ask('GET', '/metrics/slis');
  expect(text).toContain('kubernetes_healthcheck{name="etcd",type="readyz"} 1\n');
});

it('a peak covers the last second', () => {
  let now = 0;
  const peak = createPeak(() => now);
  peak.add(3);
  peak.add(-2);
  expect(peak.read()).toBe(3);
  now = 1500;
  expect(peak.read()).toBe(3);
  now = 2500;
  expect(peak.read()).toBe(1);
  peak.add(-1);
  now = 9000;
  expect(peak.read()).toBe(0);
});

import { type JsonObject, utf8 } from '@trireme/base';
import { requestJson } from '@trireme/client';
import { blame, createCluster, exitAfter, type SimulatedCluster } from '@trireme/cluster/node';
import { historyPath } from '@trireme/history-client/wire';
import type { HttpTransport } from '@trireme/ports';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import * as api from '@trireme/schema/resources';
import { images } from '@trireme/why/test-cases';
import {
  applyIn,
  atHost,
  deployment,
  ingress,
  type Manifest,
  needsPassword,
  object,
  policy,
  renamed,
  running,
  service,
} from '@trireme/why/test-objects';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { revertWrite } from '../src/host/index.ts';

let cluster: SimulatedCluster;

/** The writes of one case, in its namespace. */
function writer(namespace: string) {
  const patch = (ref: ResourceRef<ApiObject>, name: string, body: object, fieldManager: string) =>
    cluster.client
      .resource(ref)
      .patch({ namespace, name }, { type: 'strategic', body: body as JsonObject }, { fieldManager });
  const container = (fields: object) => ({
    spec: { template: { spec: { containers: [{ name: 'app', ...fields }] } } },
  });
  return {
    namespace,
    edit: (ref: ResourceRef<ApiObject>, name: string, body: object) => patch(ref, name, body, 'culprit'),
    editContainer: (fields: object) => patch(api.deployments, 'web', container(fields), 'culprit'),
    create: (ref: ResourceRef<ApiObject>, manifest: Manifest) =>
      cluster.client.resource(ref).create(manifest as unknown as ApiObject, { namespace, fieldManager: 'culprit' }),
    remove: (ref: ResourceRef<ApiObject>, name: string) => cluster.client.resource(ref).delete({ namespace, name }),
    /** Harmless writes, also to the objects in question. The one to the template starts new pods. */
    async noise(round: number) {
      await patch(api.configmaps, 'other', { data: { round: `${round}` } }, 'bystander');
      await patch(api.services, 'web', { metadata: { annotations: { round: `${round}` } } }, 'bystander');
      await patch(
        api.deployments,
        'web',
        { spec: { template: { metadata: { annotations: { restartedAt: `${round}` } } } } },
        'bystander',
      );
      await patch(api.deployments, 'other', container({ image: `web:${round}` }), 'bystander');
    },
  };
}

interface Case {
  readonly ask?: string;
  readonly pod?: Readonly<Record<string, unknown>>;
  breakIt(write: ReturnType<typeof writer>): Promise<unknown>;
  /** 'TYPE RESOURCE/NAME'. */
  readonly write: string;
  readonly field?: string;
  readonly verdict?: 'likely';
}

const cases: Readonly<Record<string, Case>> = {
  image: {
    breakIt: ({ editContainer }) => editContainer({ image: 'typo' }),
    write: 'updated deployments/web',
    field: 'containers[app].image: fussy → typo',
  },
  secret: { breakIt: ({ remove }) => remove(api.secrets, 'db'), write: 'deleted secrets/db' },
  key: {
    breakIt: ({ edit }) => edit(api.secrets, 'db', { data: { password: null }, stringData: { pass: 'a' } }),
    write: 'updated secrets/db',
    field: 'data.password removed',
  },
  selector: {
    ask: 'svc',
    breakIt: ({ edit }) => edit(api.services, 'web', { spec: { selector: { app: 'wbe' } } }),
    write: 'updated services/web',
    field: 'spec.selector.app: web → wbe',
  },
  policy: {
    ask: 'svc',
    breakIt: ({ create }) => create(api.networkpolicies, policy()),
    write: 'created networkpolicies/web',
  },
  quota: {
    breakIt: ({ create }) =>
      create(api.resourcequotas, object('v1', 'ResourceQuota', { spec: { hard: { pods: '0' } } })),
    write: 'created resourcequotas/web',
  },
  label: {
    pod: { nodeSelector: { disk: 'ssd' } },
    breakIt: ({ edit }) => edit(api.nodes, 'node-1', { metadata: { labels: { disk: 'hdd' } } }),
    write: 'updated nodes/node-1',
    field: 'metadata.labels.disk: ssd → hdd',
  },
  security: {
    breakIt: ({ edit, namespace }) =>
      edit(api.namespaces, namespace, { metadata: { labels: { 'pod-security.kubernetes.io/enforce': 'restricted' } } }),
    write: 'updated namespaces/security',
  },
  requests: {
    breakIt: ({ editContainer }) => editContainer({ resources: { requests: { cpu: '500' } } }),
    write: 'updated deployments/web',
    field: 'requests.cpu: 500',
  },
  replicas: {
    ask: 'svc',
    breakIt: ({ edit }) => edit(api.deployments, 'web', { spec: { replicas: 0 } }),
    write: 'updated deployments/web',
    field: 'spec.replicas: 1 → 0',
  },
  setting: {
    breakIt: ({ edit }) => edit(api.configmaps, 'web', { data: { MODE: 'broken' } }),
    write: 'updated configmaps/web',
    field: 'data.MODE: good → broken',
    verdict: 'likely',
  },
};
const rows = Object.entries(cases).map(([namespace, row]) => ({ ...row, namespace }));

const fussy = {
  program: ({ env }: { env: ReadonlyMap<string, string> }) => (env.get('MODE') === 'good' ? [] : exitAfter(100, 1)),
};

const login = {
  program: ({ env }: { env: ReadonlyMap<string, string> }) =>
    env.get('PASSWORD') === 'right'
      ? []
      : [{ do: 'log', stream: 'stderr', line: 'FATAL: password authentication failed' } as const, ...exitAfter(100, 1)],
};

// A cluster for each test: every trial of `blame` runs a copy of the whole cluster.
beforeEach(async () => {
  cluster = await createCluster({ time: 'virtual', images: { ...images, fussy, login } });
});
afterEach(() => cluster.stop());

/** Breaks a healthy workload with one write, between harmless ones. */
async function prepare({ namespace, pod, breakIt }: (typeof rows)[number]): Promise<void> {
  await applyIn(cluster, '', [
    object('v1', 'Node', {}, { name: 'node-1', labels: { disk: 'ssd' } }),
    object('v1', 'Namespace', {}, { name: namespace }),
  ]);
  await cluster.sleep(1000);
  await applyIn(cluster, namespace, [
    object('v1', 'Secret', { stringData: { password: 'hunter2' } }, { name: 'db' }),
    object('v1', 'ConfigMap', { data: { MODE: 'good' } }),
    renamed('other', object('v1', 'ConfigMap')),
    renamed('other', deployment(running(), { replicas: 0 })),
    deployment(running({ image: 'fussy', ...needsPassword, envFrom: [{ configMapRef: { name: 'web' } }] }, pod)),
    service(),
  ]);
  const write = writer(namespace);
  await cluster.sleep(5000);
  await write.noise(1);
  await cluster.sleep(10_000);
  await breakIt(write);
  await cluster.sleep(3000);
  for (const round of [2, 3]) {
    await write.noise(round);
    await cluster.sleep(20_000);
  }
}

it.each(rows)('names the write among others: $namespace', async (row) => {
  const { namespace, ask = 'deploy', write, field = '', verdict = 'confirmed' } = row;
  await prepare(row);
  const found = await blame(cluster, { kind: ask, name: 'web', namespace });
  const { type, resource, name, fields, author, revision = 0 } = found.write ?? {};
  expect(`${found.verdict}: ${type} ${resource}/${name}`, JSON.stringify(found.notes)).toBe(`${verdict}: ${write}`);
  expect(fields?.join()).toContain(field);
  if (type !== 'deleted') expect(author?.manager).toBe('culprit');
  expect(found.since?.revision).toBeGreaterThanOrEqual(revision);
  expect(JSON.stringify(found)).not.toContain(btoa('hunter2'));

  if (found.write) await cluster.run(revertWrite(cluster, found.write));
  await cluster.waitFor(
    'a cure',
    async () => {
      await cluster.sleep(10_000);
      const { state, reason } = await cluster.why(`${ask}/web`, namespace);
      return state === 'ok' || reason === 'PodsUnsettled';
    },
    { timeoutMs: 400_000 },
  );
  const { spec } = await cluster.client.resource(api.deployments).get({ namespace, name: 'web' });
  expect(spec.template.metadata?.annotations).toEqual({ restartedAt: '3' });
});

it('blames no write for a healthy object, and names the last writers without a history', async () => {
  await applyIn(cluster, 'default', [service()]);
  expect(await blame(cluster, { kind: 'svc', name: 'kubernetes', namespace: 'default' })).toMatchObject({
    verdict: 'fine',
  });
  const transport: HttpTransport = {
    request: (request) =>
      cluster.transport.request(request.path === historyPath ? { ...request, path: '/none' } : request),
  };
  expect(await blame({ ...cluster, transport }, { kind: 'svc', name: 'web', namespace: 'default' })).toMatchObject({
    verdict: 'unknown',
    lastWrites: [{ object: { kind: 'Service' }, manager: 'cluster-from-code' }],
  });
});

it('passes on the warning that the history lacks the namespace', async () => {
  await applyIn(cluster, 'default', [service()]);
  const transport: HttpTransport = {
    request: async (request) =>
      /changes\?.*namespace=default/.test(request.path)
        ? { status: 200, headers: {}, body: utf8('{"items":[],"warning":"it was full"}') }
        : await cluster.transport.request(request),
  };
  const { notes } = await blame({ ...cluster, transport }, { kind: 'svc', name: 'web', namespace: 'default' });
  expect(notes).toContain('Warning: it was full.');
});

it('names the deleted Service of an Ingress, also if its pods went with it, and tells its steps', async () => {
  await applyIn(cluster, 'default', [deployment(), service(), ingress()]);
  const steps: string[] = [];
  for (const [ref, verdict] of [
    [api.services, 'confirmed'],
    [api.deployments, 'likely'],
  ] as const) {
    await cluster.sleep(5000);
    await writer('default').remove(ref, 'web');
    await cluster.sleep(5000);
    const found = await blame(
      cluster,
      { kind: 'ingress', name: 'web', namespace: 'default' },
      { onProgress: (step) => steps.push(step) },
    );
    expect(found).toMatchObject({ verdict, write: { type: 'deleted', kind: 'Service' } });
  }
  expect(steps.join()).toContain('(service/web deleted)');
});

it('names the Secret whose password is refused, and not a later setting', async () => {
  const { edit } = writer('default');
  await applyIn(cluster, 'default', [
    object('v1', 'Secret', { stringData: { password: 'right' } }, { name: 'db' }),
    object('v1', 'ConfigMap'),
    deployment(running({ image: 'login', ...needsPassword, envFrom: [{ configMapRef: { name: 'web' } }] })),
  ]);
  await cluster.sleep(5000);
  await edit(api.secrets, 'db', { stringData: { password: 'rotated' } });
  await edit(api.configmaps, 'web', { data: { COLOR: 'blue' } });
  await edit(api.deployments, 'web', { spec: { template: { metadata: { annotations: { restartedAt: '1' } } } } });
  await cluster.sleep(20_000);
  expect((await blame(cluster, { kind: 'deploy', name: 'web', namespace: 'default' })).write).toMatchObject({
    kind: 'Secret',
    type: 'updated',
  });
});

it('names the write that closed a connection', async () => {
  await applyIn(cluster, 'default', [deployment(), service(), renamed('client', deployment())]);
  await cluster.sleep(5000);
  await writer('default').create(api.networkpolicies, policy());
  await cluster.sleep(1000);
  expect(
    await blame(cluster, { kind: 'deploy', name: 'client', namespace: 'default', to: 'svc/web:80' }),
  ).toMatchObject({ verdict: 'confirmed', write: { kind: 'NetworkPolicy' } });
});

it('blames the faults that only nodes show on related writes before their start', async () => {
  const { edit, editContainer } = writer('default');
  const subject = { kind: 'ingress', name: 'web', namespace: 'default' };
  const blamed = async (seen: object): Promise<string> => {
    const answer = (body: object) => ({ status: 200, headers: {}, body: utf8(JSON.stringify(body)) });
    // Simulated nodes give an Ingress neither an address nor evidence.
    const request: HttpTransport['request'] = async (sent) => {
      if (sent.path.includes('/evidence?kind=Ingress'))
        return answer({ items: [{ answers: [], certificates: [], ...seen }], unread: [] });
      if (!sent.path.endsWith('/ingresses/web')) return await cluster.transport.request(sent);
      const status = { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } };
      return answer({ ...(await requestJson<object>(cluster.transport, { path: sent.path })), status });
    };
    const { verdict, write } = await blame({ ...cluster, transport: { request } }, subject);
    return write ? `${write.kind}/${write.name} ${write.fields}` : verdict;
  };
  const momentAfter = async (write: Promise<unknown>): Promise<number> => {
    await write;
    await edit(api.ingresses, 'web', { metadata: { labels: { round: `${cluster.time.now()}` } } });
    await cluster.sleep(3000);
    return cluster.time.now() - 2500;
  };
  const backend = { namespace: 'default', service: 'web', port: 80 };
  const failing = (firstMs: number) =>
    blamed({ answers: [{ rule: 'a.test/', status: 502, count: 9, firstMs, lastMs: cluster.time.now(), backend }] });
  const expired = (notAfterMs: number) => blamed({ certificates: [{ host: 'a.test', served: { notAfterMs } }] });

  await applyIn(cluster, 'default', [deployment(), service(), ingress(atHost('a.test')), object('v1', 'Secret')]);
  const annotations = { 'nginx.ingress.kubernetes.io/backend-protocol': 'HTTPS' };
  const annotatedMs = await momentAfter(edit(api.ingresses, 'web', { metadata: { annotations } }));
  const rolledMs = await momentAfter(editContainer({ env: [{ name: 'A', value: 'a' }] }));
  expect(await failing(annotatedMs)).toContain('backend-protocol');
  expect(await failing(rolledMs)).toContain('Deployment/web');
  expect(await failing(rolledMs + 600_000)).toBe('unknown');

  await edit(api.ingresses, 'web', { spec: { tls: [{ hosts: ['a.test'], secretName: 'web' }] } });
  const renewedMs = await momentAfter(edit(api.secrets, 'web', { stringData: { 'tls.crt': 'a', 'tls.key': 'a' } }));
  expect(await expired(rolledMs)).toContain('Secret/web');
  expect(await expired(renewedMs)).toBe('unknown');
});

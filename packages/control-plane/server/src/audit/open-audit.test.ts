import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { AuditEvent } from '@trireme/apiserver';
import { createMetrics } from '@trireme/base/metrics';
import { type HttpRequest, type RemoteServer, silentLogger } from '@trireme/ports';
import { createSeededRandom, createVirtualTime } from '@trireme/testkit';
import { expect, it, onTestFinished } from 'vitest';
import type { AuditOptions } from '../server-options.ts';
import { openAudit } from './open-audit.ts';

async function open(options: AuditOptions, files: Readonly<Record<string, string>> = {}) {
  const dataDirectory = mkdtempSync(join(tmpdir(), 'audit-'));
  onTestFinished(() => rmSync(dataDirectory, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(dataDirectory, name), text);
  const placed = Object.entries(options).map(([name, value]) => [
    name,
    typeof value === 'string' && value in files ? join(dataDirectory, value) : value,
  ]);
  const servers: RemoteServer[] = [];
  const requests: HttpRequest[] = [];
  const metrics = createMetrics();
  const time = createVirtualTime();
  const connectRemote = (server: RemoteServer) => {
    servers.push(server);
    return {
      async request(request: HttpRequest) {
        requests.push(request);
        return { status: 200, headers: {}, body: new Uint8Array(0) };
      },
    };
  };
  const world = { time, random: createSeededRandom(1), logger: silentLogger };
  const audit = await openAudit(world, { dataDirectory, metrics, connectRemote }, Object.fromEntries(placed));
  return { audit, dataDirectory, servers, requests, metrics };
}

const event = { kind: 'Event', auditID: 'x', user: {} } as AuditEvent;

it("writes lines of JSON to the member's directory by default, and reports its settings", async () => {
  const { audit, dataDirectory } = await open({});
  void audit.sink.write(event);
  void audit.sink.write(event);
  await audit.close();
  const path = join(dataDirectory, 'logs', 'audit.log');
  expect(readFileSync(path, 'utf8')).toBe(`${JSON.stringify(event)}\n`.repeat(2));
  expect(audit.flags).toEqual({
    'audit-policy-file': '(built in)',
    'audit-log-path': path,
    'audit-log-maxage': '30',
    'audit-log-maxbackup': '10',
    'audit-log-maxsize': '100',
  });
});

const kubeconfig = `
current-context: c
contexts: [{ name: c, context: { cluster: a, user: u } }]
clusters: [{ name: a, cluster: { server: 'https://audit.test:8443/events?x=1', certificate-authority: ca.pem } }]
users: [{ name: u, user: { token: t } }]
`;

it('also sends the events to a webhook', async () => {
  const { audit, servers, requests } = await open(
    { auditWebhookConfigFile: 'hook.yaml' },
    { 'hook.yaml': kubeconfig, 'ca.pem': 'PEM' },
  );
  void audit.sink.write(event);
  await audit.close();
  expect(servers).toMatchObject([{ origin: 'https://audit.test:8443', tls: { ca: 'PEM' } }]);
  expect(requests).toMatchObject([{ method: 'POST', path: '/events?x=1', headers: { authorization: 'Bearer t' } }]);
});

it('counts events that cannot be written', async () => {
  const { audit, dataDirectory, metrics } = await open({});
  rmSync(join(dataDirectory, 'logs'), { recursive: true });
  void audit.sink.write(event);
  await audit.close();
  expect(metrics.text()).toContain('apiserver_audit_error_total{plugin="log"} 1');
});

it('reports a lost event to its request in the strict mode, and records arrivals for that', async () => {
  const { audit, dataDirectory } = await open({ auditLogMode: 'blocking-strict' });
  expect([audit.sink.blocks, audit.policy.omitStages]).toEqual([true, []]);
  await audit.sink.write(event);
  expect(readFileSync(join(dataDirectory, 'logs', 'audit.log'), 'utf8')).toBe(`${JSON.stringify(event)}\n`);
  rmSync(join(dataDirectory, 'logs'), { recursive: true });
  await expect(audit.sink.write(event)).rejects.toThrow('ENOENT');
});

it.each<[string, AuditOptions, string]>([
  ['policy', { auditPolicyFile: 'f' }, 'loading audit policy file: loaded illegal policy with 0 rules: from file '],
  ['webhook', { auditWebhookConfigFile: 'f' }, 'its kind is Policy, so it is not a kubeconfig'],
])('refuses a wrong %s', async (_, options, message) => {
  await expect(open(options, { f: '{apiVersion: audit.k8s.io/v1, kind: Policy}' })).rejects.toThrow(message);
});

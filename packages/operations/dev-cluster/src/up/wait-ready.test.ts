import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { writeCertificate } from '@trireme/adapter-credentials';
import { createHttpsServer } from '@trireme/adapter-http';
import { firstLife, startMarkOf } from '@trireme/adapter-supervisor';
import type { Progress } from '@trireme/adapter-terminal';
import { utf8 } from '@trireme/base';
import { createSecrets } from '@trireme/membership/node';
import { issue } from '@trireme/pki';
import { silentLogger } from '@trireme/ports';
import { createSeededRandom } from '@trireme/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { ClusterSpec } from '../cluster-spec.ts';
import { homeOf } from '../home.ts';
import { waitUntilReady } from './wait-ready.ts';

const quiet: Progress = { line: () => undefined, stage: (_title, work) => work(() => undefined) };
const heartbeatMs = Date.UTC(2026, 0, 1);

/** Starts a fake member of a cluster with one node, which last reported Ready at `heartbeatMs`. */
async function raise(agentStartedMs: number, quickDeaths = 0) {
  const root = mkdtempSync(join(tmpdir(), 'trireme-wait-'));
  vi.stubEnv('TRIREME_HOME', root);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(root, { recursive: true, force: true });
  });
  const secrets = await createSecrets('c', createSeededRandom(1), Date.now());
  const names = { ips: ['127.0.0.1'] };
  const issued = await issue(secrets.ca, {
    subject: { commonName: 'both' },
    usages: ['server', 'client'],
    names,
    validDays: 1,
    nowMs: Date.now(),
  });
  const condition = { type: 'Ready', status: 'True', lastHeartbeatTime: new Date(heartbeatMs).toISOString() };
  const answers: Readonly<Record<string, object>> = {
    '/trireme/v1/status': { ready: true },
    '/api/v1/nodes': { items: [{ metadata: { name: 'n1' }, status: { conditions: [condition] } }] },
  };
  const server = await createHttpsServer({
    handler: async ({ path }) => ({ status: 200, headers: {}, body: utf8(JSON.stringify(answers[path])) }),
    listen: [{ host: '127.0.0.1', port: 0 }],
    tls: { cert: issued.certificatePem, key: issued.privateKeyPem },
    logger: silentLogger,
  });
  onTestFinished(() => server.close(0));
  const port = server.addresses[0]?.port ?? 0;
  const home = homeOf('c');
  mkdirSync(home.run, { recursive: true });
  writeCertificate(dirname(home.etcdClient.cert), 'admin', issued);
  writeFileSync(home.etcdClient.ca, secrets.ca.certificatePem);
  const known = { pid: process.pid, startMark: startMarkOf(process.pid), ...firstLife };
  const agent = { ...known, name: 'agent-1', state: 'running', startedAtMs: agentStartedMs, quickDeaths };
  writeFileSync(home.daemonTable, JSON.stringify({ supervisor: known, processes: [agent] }));
  return { name: 'c', port, members: [{ apiPort: port }], nodes: [{ name: 'n1' }] } as unknown as ClusterSpec;
}

const alive = { fresh: false, check: async () => undefined };

it('accepts the Ready condition of a node whose agent ran before the report', async () => {
  const spec = await raise(heartbeatMs - 60_000);
  await waitUntilReady(spec, quiet, { keeper: alive, timeoutMs: 0 });
});

it('ignores a Ready condition that is older than its agent, and names the log to read', async () => {
  const spec = await raise(heartbeatMs + 60_000, 3);
  await expect(waitUntilReady(spec, quiet, { keeper: alive, timeoutMs: 100 })).rejects.toThrow(
    'not all node(s) Ready in time; the cluster keeps trying. See ./trireme status --name c and ./trireme logs agent --node 1',
  );
});

it('does not wait for nodes that need a controller manager of the user', async () => {
  const lines: string[] = [];
  const spec = { ...(await raise(heartbeatMs + 60_000)), disableControllerManager: true };
  await waitUntilReady(spec, { ...quiet, line: (text) => void lines.push(text) }, { keeper: alive, timeoutMs: 0 });
  expect(lines).toEqual(['  - 1 node(s) become Ready when your controller manager runs']);
});

it('stops waiting when the keeper ends', async () => {
  const spec = await raise(heartbeatMs + 60_000);
  const keeper = {
    fresh: true,
    check: async () => {
      throw new Error('it has ended');
    },
  };
  await expect(waitUntilReady(spec, quiet, { keeper, timeoutMs: 60_000 })).rejects.toThrow('it has ended');
});

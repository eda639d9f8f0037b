import { createHttpsServer } from '@trireme/adapter-http';
import type { ApiClient } from '@trireme/client';
import { kubeletCa } from '@trireme/membership/host';
import { systemPki } from '@trireme/membership/node';
import { createCa, issue } from '@trireme/pki';
import { silentLogger } from '@trireme/ports';
import { expect, it, onTestFinished } from 'vitest';
import { createNodeDialer } from './node-dialer.ts';

const nowMs = Date.now();
const ca = await createCa({ subject: { commonName: 'ca' }, validDays: 400, nowMs });
const kubelets = await kubeletCa(systemPki, ca, 'test', nowMs);
const stranger = await createCa({ subject: { commonName: 'test kubelet ca' }, validDays: 400, nowMs });

it.each([
  ['its own certificate', kubelets, 'n1', 200],
  ['a certificate of the cluster, as nodes of older clusters have', ca, 'n1', 200],
  ['the certificate of another node at its address', kubelets, 'n2', undefined],
  ['a certificate of its own making', stranger, 'n1', undefined],
])('a kubelet that shows %s', async (_what, signer, name, expected) => {
  const names = { dns: [name], ips: ['127.0.0.1'] };
  const shown = await issue(signer, {
    subject: { commonName: name },
    usages: ['server'],
    names,
    validDays: 1,
    nowMs,
  });
  const server = await createHttpsServer({
    handler: async () => ({ status: 200, headers: {}, body: new Uint8Array() }),
    listen: [{ host: '127.0.0.1', port: 0 }],
    tls: { cert: shown.certificatePem, key: shown.privateKeyPem },
    logger: silentLogger,
  });
  onTestFinished(() => server.close(0));
  const status = {
    addresses: [{ type: 'InternalIP', address: '127.0.0.1' }],
    daemonEndpoints: { kubeletEndpoint: { Port: server.addresses[0]?.port } },
  };
  const node = { metadata: { name: 'n1' }, status };
  const client = { resource: () => ({ get: async () => node }) } as unknown as ApiClient;
  const trusted = `${(await kubeletCa(systemPki, ca, 'test', nowMs)).certificatePem}${ca.certificatePem}`;
  const transport = await createNodeDialer(client, () => ({ ca: trusted }))('n1');
  onTestFinished(() => transport.close?.());
  const asked = transport.request({ method: 'GET', path: '/', headers: {} });
  expect((await asked.catch(() => undefined))?.status).toBe(expected);
});

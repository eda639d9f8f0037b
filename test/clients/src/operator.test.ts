import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createCluster, type ServedCluster } from '@trireme/cluster/node';
import { configmaps } from '@trireme/cluster/resources';
import { createCa, issue } from '@trireme/pki';
import { type Running, run, start } from '@trireme/programs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Clients, installClients } from './install-clients.ts';

let clients: Clients;
let cluster: ServedCluster;
let operator: Running;
const directory = mkdtempSync(join(tmpdir(), 'operator-'));
const file = (name: string, text = ''): string => {
  const path = join(directory, name);
  if (text) writeFileSync(path, text, { mode: 0o600 });
  return path;
};

beforeAll(async () => {
  clients = await installClients();
  cluster = await createCluster({ https: true });
  const [nowMs, validDays] = [Date.now(), 1];
  const signer = await createCa({ subject: { commonName: 'webhooks' }, validDays, nowMs });
  const names = { ips: ['127.0.0.1'] };
  const issued = await issue(signer, {
    subject: { commonName: 'operator' },
    usages: ['server'],
    validDays,
    nowMs,
    names,
  });
  const env = {
    KUBECONFIG: file('kubeconfig', cluster.kubeconfig),
    CA_FILE: file('ca.crt', signer.certificatePem),
    CERT_FILE: file('tls.crt', issued.certificatePem),
    KEY_FILE: file('tls.key', issued.privateKeyPem),
  };
  // Beside the installed packages, where its imports are found.
  const program = join(clients.directory, 'operator.mjs');
  copyFileSync(join(import.meta.dirname, '../programs/operator.mjs'), program);
  operator = start(process.execPath, [program], { env });
  await operator.printed(/ready/);
});
afterAll(async () => {
  const ended = await operator?.stop();
  if (ended?.stderr) console.error(`errors of the operator:\n${ended.stderr}`);
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

async function kubectl(command: string, input = '') {
  const args = ['--kubeconfig', join(directory, 'kubeconfig'), ...command.split(' ')];
  return run(clients.kubectls.get(36) ?? '', args, { input });
}

const gadget = (name: string, size: number): string => `
apiVersion: example.com/v1
kind: Gadget
metadata: { name: ${name} }
spec: { size: ${size} }
`;

it('an operator on the official client converts, changes, checks and reconciles its resource', async () => {
  expect(await kubectl('create -f -', gadget('a', 3))).toMatchObject({ code: 0 });
  const specOf = async (version: string): Promise<unknown> =>
    JSON.parse((await kubectl(`get gadgets.${version}.example.com a -o json`)).stdout).spec;
  expect(await specOf('v1')).toEqual({ color: 'green', size: 3 });
  expect(await specOf('v2')).toEqual({ color: 'green', dimensions: { width: 3 } });

  const refused = await kubectl('create -f -', gadget('b', 11));
  expect(refused.stderr).toContain('admission webhook "validate.example.com" denied the request: b is wider than 10');

  const made = { namespace: 'default', name: 'gadget-a' };
  const configMap = await cluster.waitFor('the ConfigMap', () => cluster.client.resource(configmaps).get(made));
  expect(configMap.data).toEqual({ color: 'green', width: '3' });
  await kubectl('delete gadgets.v1.example.com a');
  await expect.poll(async () => (await kubectl('get configmap gadget-a')).stderr).toContain('not found');
});

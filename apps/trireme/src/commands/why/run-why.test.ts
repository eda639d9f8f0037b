import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createCluster, type ServedCluster } from '@trireme/cluster/node';
import { bundledProgram, start } from '@trireme/programs';
import { serviceaccounts, services } from '@trireme/schema/resources';
import { contextTarget } from '@trireme/target';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { runWhy } from './run-why.ts';

const directory = mkdtempSync(join(tmpdir(), 'why-'));
let cluster: ServedCluster;
beforeAll(async () => {
  cluster = await createCluster({ https: true });
});
afterAll(async () => {
  await cluster.stop();
  rmSync(directory, { recursive: true });
});

/** The administrator's kubeconfig in the namespace kube-public, or the same for another user. */
function kubeconfigFor(user?: object): string {
  const config = JSON.parse(cluster.kubeconfig);
  config.contexts[0].context.namespace = 'kube-public';
  if (user) config.users[0].user = user;
  writeFileSync(join(directory, 'config'), JSON.stringify(config));
  return join(directory, 'config');
}

const why = (object: string, user?: object) =>
  runWhy(object, { output: 'text', target: () => contextTarget([kubeconfigFor(user)]) });
const printing = (text: string) => ({
  exec: { command: 'printenv', args: ['TEXT'], env: [{ name: 'TEXT', value: text }] },
});

it('prints each change until the object is gone', async () => {
  const metadata = { name: 'web', namespace: 'kube-public' };
  const apply = (selector: object) =>
    cluster.apply(
      JSON.stringify({ apiVersion: 'v1', kind: 'Service', metadata, spec: { selector, ports: [{ port: 80 }] } }),
    );
  await apply({});
  const watch = start(process.execPath, [
    bundledProgram(),
    'why',
    'svc',
    'web',
    '-w',
    '-ojson',
    '--kubeconfig',
    kubeconfigFor(),
  ]);
  onTestFinished(async () => void (await watch.stop()));
  await watch.printed(/NoSelector/);
  await apply({ app: 'web' });
  await watch.printed(/app=web/);
  await cluster.client.resource(services).delete(metadata);
  const { stdout, ...end } = await watch.done;
  expect(
    stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line).reason),
  ).toEqual(['NoSelector', 'SelectorMatchesNothing']);
  expect(end).toEqual({ code: 0, stderr: 'svc/web is gone\n' });
});

it('is the user of a token or of a credential plugin', async () => {
  const request = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec: {} };
  const { status } = await cluster.client
    .resource(serviceaccounts)
    .createSubresource<object, { status: object }>({ namespace: 'default', name: 'default' }, 'token', request);
  for (const user of [status, printing(JSON.stringify({ status }))]) {
    await expect(why('pod/web', user)).rejects.toThrow('"system:serviceaccount:default:default" cannot get');
  }
});

it.each([
  ['web', undefined, 'name one object as KIND/NAME'],
  ['pod/web/app', undefined, 'name one object as KIND/NAME'],
  ['pdo/web', undefined, 'explain "pdo": the cluster has no such kind'],
  ['pod/web', undefined, 'pods "web" not found. Look for its name and namespace with: kubectl get pod -A'],
  ['pod/web', { as: 'other' }, '"as" is not supported'],
  ['pod/web', printing('a token'), 'get credentials from printenv: it printed no ExecCredential'],
])('refuses %s as %j', async (object, user, message) => {
  await expect(why(object, user)).rejects.toThrow(message);
});

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createCluster, type ServedCluster } from '@trireme/cluster/node';
import { bundledProgram, run } from '@trireme/programs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Clients, installClients, newestMinor } from './install-clients.ts';

let clients: Clients;
let cluster: ServedCluster;
const directory = mkdtempSync(join(tmpdir(), 'releases-'));
const service = (host: string, port = '80') =>
  `{ apiVersion: v1, kind: Service, metadata: { name: db }, spec: { ports: [{ name: a, port: ${port} }], type: ExternalName, externalName: "${host}" } }`;
const chart = {
  'Chart.yaml': '{ apiVersion: v2, name: shop, version: 1.0.0 }',
  'templates/service.yaml': `# A Service\n${service('{{ .Values.host }}', '{{ .Values.port | default 80 }}')}`,
  'templates/secret.yaml':
    'apiVersion: v1\nkind: Secret\nmetadata: { name: db }\nstringData: { password: "{{ .Values.password }}" }',
  'templates/kept.yaml':
    'apiVersion: v1\nkind: ConfigMap\nmetadata: { name: kept, annotations: { helm.sh/resource-policy: keep } }',
};

beforeAll(async () => {
  clients = await installClients();
  cluster = await createCluster({ https: true, nodes: 0 });
  writeFileSync(join(directory, 'kubeconfig'), cluster.kubeconfig, { mode: 0o600 });
  mkdirSync(join(directory, 'shop/templates'), { recursive: true });
  for (const [name, text] of Object.entries(chart)) writeFileSync(join(directory, 'shop', name), text);
});
afterAll(async () => {
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

function commandsIn(namespace: string, driver = 'secret') {
  const env = {
    HOME: directory,
    TRIREME_HOME: directory,
    KUBECONFIG: join(directory, 'kubeconfig'),
    HELM_DRIVER: driver,
  };
  const command =
    (program: string, ...first: readonly string[]) =>
    async (line: string, input = '') => {
      const { code, stdout, stderr } = await run(program, [...first, ...line.split(' '), '-n', namespace], {
        env,
        input,
        cwd: directory,
      });
      if (code !== 0) throw new Error(`${line} ended with ${code}: ${stdout}${stderr}`);
      return stdout;
    };
  const [trireme, kubectl] = [
    command(process.execPath, bundledProgram()),
    command(clients.kubectls.get(newestMinor) ?? ''),
  ];
  const revert = async (object: string) =>
    trireme(`blame ${object} --revert ${await kubectl('get svc/db -o jsonpath={.metadata.resourceVersion}')}`);
  return { helm: command(clients.helm), trireme, kubectl, revert };
}

it.each([
  { namespace: 'on-server', driver: 'secret', install: '--server-side=true', uninstall: '--keep-history=false' },
  { namespace: 'on-client', driver: 'configmap', install: '--server-side=false', uninstall: '--keep-history' },
])('repairs a release so that helm goes on: $namespace', async ({ namespace, driver, install, uninstall }) => {
  const { helm, trireme, kubectl, revert } = commandsIn(namespace, driver);
  await helm(`install shop ./shop --create-namespace ${install} --set host=a.test,password=hunter1`);
  await helm('upgrade shop ./shop --set host=10.1.2.3,password=hunter2');
  const blamed = await revert('release/shop');
  expect(blamed).toMatch(/in revision 2 of release\/shop:\n {2}host changed.*helm rollback shop 1 -n.*Reverted/s);
  expect(blamed).not.toContain('hunter');
  await helm('upgrade shop ./shop --set host=b.test,password=hunter2');

  await helm(`uninstall shop ${uninstall}`);
  expect(await trireme('history release/shop --values')).toMatch(/\+ +host: b.test.*release\/shop uninstalled by/s);
  expect(await trireme('undelete release/shop --yes')).toMatch(/exists +\S+configmap\/kept/);
  expect(atob(await kubectl('get secret/db -o jsonpath={.data.password}'))).toBe('hunter2');
  expect(await helm('upgrade shop ./shop --set host=c.test,password=hunter3')).toContain('REVISION: 4');
  await helm('rollback shop 1');
  await expect(trireme('undelete release/shop --yes')).rejects.toThrow('has had a new revision');

  await helm('upgrade shop ./shop --set host=10.1.2.3,port=81');
  expect(await revert('svc/db').catch(String)).toContain(
    namespace === 'on-server' ? 'Reverted' : 'Use "helm rollback"',
  );
  await helm('upgrade shop ./shop --set host=d.test,port=82');

  await expect(helm('upgrade shop ./shop --set host=ann:hunter4@db')).rejects.toThrow('hunter4');
  expect(await trireme('history release/shop')).toContain('Invalid value: "***"');
});

it.each([
  ['client', '--server-side=false'],
  ['server', '--server-side'],
  ['forced', '--server-side --force-conflicts --field-manager=kustomize-controller'],
])('lets kubectl apply after a revert and an undelete: %s', async (namespace, flags) => {
  const { trireme, kubectl, revert } = commandsIn(namespace);
  const apply = (host: string) =>
    kubectl(`apply ${flags} -f - -o jsonpath={.spec.externalName}`, `---\n${service(host)}`);
  await kubectl(`create namespace ${namespace}`);
  await apply('a.test');
  await apply('10.1.2.3');
  await revert('svc/db');
  await kubectl('delete svc/db');
  await trireme('undelete --since 1h --yes');
  expect(await apply('b.test')).toBe('b.test');
});

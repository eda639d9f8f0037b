import { once } from 'node:events';
import { chmodSync, copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { bundledProgram, eventually } from '@trireme/programs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { helmProgram } from './cluster.ts';
import { outputOf } from './output-of.ts';

const directory = mkdtempSync(join(tmpdir(), 'trireme-charts-'));
const at = (name: string): string => join(directory, name);
const env = { TRIREME_HOME: at('home'), TRIREME_EGRESS: 'off', PATH: `${directory}:${process.env.PATH}` };
const trireme = (args: string) =>
  outputOf(process.execPath, [bundledProgram(), ...args.split(' '), '--name=charts'], { env });
const clientEnv = { HOME: at('user'), KUBECONFIG: '' };
let kubectlPath = '';
const kubectl = (args: string, input = '') => outputOf(kubectlPath, args.split(' '), { env: clientEnv, input });
const helm = (args: string) => outputOf(at('helm'), args.split(' '), { env: clientEnv, cwd: directory });
const apply = (kind: string, name: string, spec: object) =>
  eventually(`apply ${name}`, () =>
    kubectl('apply -f -', JSON.stringify({ apiVersion: 'helm.cattle.io/v1', kind, metadata: { name }, spec })),
  );
const until = (target: string, text: string) =>
  eventually(text, async () => expect(await kubectl(`get ${target} -o yaml`)).toContain(text) ?? true);

const repository = createServer(({ url = '', headers }, response) => {
  if (headers.authorization === `Basic ${btoa('ann:secret')}`) response.end(readFileSync(at(basename(url))));
  else response.writeHead(401).end();
});

beforeAll(async () => {
  // The servers run helm as another user.
  chmodSync(directory, 0o755);
  copyFileSync(await helmProgram(), at('helm'));
  mkdirSync(at('shop/templates'), { recursive: true });
  writeFileSync(at('shop/Chart.yaml'), 'apiVersion: v2\nname: shop\nversion: 1.0.0');
  const shown = '{{ .Chart.Version }}/{{ .Release.Revision }}/{{ .Values.a }}/{{ .Values.b }}/';
  writeFileSync(
    at('shop/templates/map.yaml'),
    `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: shop }\ndata: { shown: "${shown}" }`,
  );
  for (const args of ['package shop', 'package shop --version=2.0.0', 'repo index .']) await helm(args);
  await once(repository.listen(0, '127.0.0.1'), 'listening');
  await trireme('up --members=3 --nodes=0 --runtime=simulated --helm-charts=on --timeout=10m');
  clientEnv.KUBECONFIG = (await trireme('kubeconfig')).trim();
  kubectlPath = (await trireme('kubectl --which')).trim();
  await until('helmcharts', 'items');
});

afterAll(async () => {
  repository.close();
  await trireme('down --purge');
  rmSync(directory, { recursive: true });
});

it('three servers take over, upgrade and remove a release, with one revision for each change', async () => {
  await helm('install shop shop-1.0.0.tgz --set=a=old --server-side=false');
  await kubectl('create secret generic login --from-literal=username=ann --from-literal=password=secret');
  const repo = `http://127.0.0.1:${(repository.address() as AddressInfo).port}`;
  await apply('HelmChart', 'shop', { chart: 'shop', repo });
  await until('helmchart/shop', '401');
  const spec = { chart: 'shop', repo, authSecret: { name: 'login' } };
  await apply('HelmChart', 'shop', { ...spec, valuesContent: 'a: chart', set: { b: 'x,y' } });
  await until('configmap/shop', '1.0.0/2/chart/x,y/');
  await apply('HelmChart', 'shop', { ...spec, version: '2.0.0' });
  await until('configmap/shop', '2.0.0/3///');
  await apply('HelmChartConfig', 'shop', { valuesContent: 'a: config' });
  await until('configmap/shop', '2.0.0/4/config//');
  await kubectl('delete helmchart/shop');
  expect(await kubectl('get configmaps,secrets -o name')).not.toContain('shop');
});

it('installs an archive into a new namespace', async () => {
  const chartContent = readFileSync(at('shop-1.0.0.tgz'), 'base64');
  await apply('HelmChart', 'new', { chartContent, targetNamespace: 'new', createNamespace: true });
  await until('configmap/shop -n new', '1.0.0/1///');
  await until('helmchart/new', 'deployed in new');
});

it.runIf(process.getuid?.() === 0)('does not let a chart read a file of root', async () => {
  writeFileSync(at('private.json'), '{}', { mode: 0o640 });
  writeFileSync(at('shop/values.schema.json'), JSON.stringify({ $ref: `file://${at('private.json')}` }));
  await helm('package shop --version=3.0.0');
  await apply('HelmChart', 'reader', { chartContent: readFileSync(at('shop-3.0.0.tgz'), 'base64') });
  await until('helmchart/reader', 'denied');
});

import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gatewayDefinitions } from '@trireme/gateway-api/definitions';
import type { CustomResourceDefinition } from '@trireme/schema/types/apiextensions/v1';
import { parseYamlDocuments } from '@trireme/schema/yaml';
import { type Cluster, startCluster } from '../cluster.ts';
import { outputOf } from '../output-of.ts';
import { condaPackages } from '../sources/conda.ts';
import type { Program, Trial } from '../trial.ts';
import { untilServed, webServer } from '../web-server.ts';
import { gatewayApiVersion } from './gateway-conformance.ts';

/** Has TLSRoute, TCPRoute, UDPRoute and BackendTLSPolicy only in versions that the current release no longer serves. */
const oldVersion = '1.2.1';

export const gatewayDefinitionsProgram: Program = {
  name: 'gateway-definitions',
  version: gatewayApiVersion,
  async run(trial) {
    const current = definitionsOf(trial, gatewayApiVersion, 'standard');
    await trial.check(
      "the built-in definitions equal upstream's, except for descriptions and versions that are not served",
      async () => {
        const comparable = (all: readonly CustomResourceDefinition[]) =>
          Object.fromEntries(all.map((each) => [each.metadata.name, essentials(each)]));
        assert.deepEqual(comparable(gatewayDefinitions), comparable(current));
      },
    );
    const old = definitionsOf(trial, oldVersion, 'experimental');
    const helm4 = join(await condaPackages('kubernetes-helm=4.2'), 'bin/helm');
    const cluster = await startCluster(trial);
    const install = async (
      name: string,
      directory: string,
      definitions: readonly CustomResourceDefinition[],
      ...flags: string[]
    ) => {
      const chart = writeChart(trial, name, directory, definitions);
      await outputOf(helm4, ['install', name, chart, ...flags], {
        env: { KUBECONFIG: cluster.kubeconfig, HOME: trial.directory },
      });
      await assertInstalled(cluster, definitions);
    };
    const of = (all: readonly CustomResourceDefinition[], ...kinds: readonly string[]) =>
      all.filter(({ spec }) => kinds.includes(spec.names.kind));
    for (const { metadata } of current) await cluster.until('condition=Established', `crd/${metadata.name}`);
    await trial.check('Helm 4 installs them from templates/ with --take-ownership', () =>
      install('one', 'templates', of(current, 'GatewayClass', 'Gateway'), '--take-ownership'),
    );
    await trial.check('Helm 4 installs those of an older release from crds/', () =>
      install('two', 'crds', of(old, 'HTTPRoute', 'TLSRoute', 'BackendTLSPolicy')),
    );
    const writers = [
      ['apply --server-side --field-manager=another', of(old, 'TCPRoute', 'GRPCRoute')],
      ['create', of(old, 'UDPRoute')],
      ['apply', of(current, 'ReferenceGrant', 'ListenerSet')],
    ] as const;
    for (const [command, items] of writers) {
      await trial.check(`kubectl ${command} installs them`, async () => {
        await cluster.kubectl(`${command} -f -`, { input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) });
        await assertInstalled(cluster, items);
      });
    }
    await trial.check('they stay after a restart, and a Gateway works with them', async () => {
      await cluster.trireme('down');
      await cluster.trireme('up --no-install --timeout=10m');
      await cluster.apply(...webServer('shop', 'the shop'), ...gatewayOfShop);
      await cluster.until('condition=Programmed', 'gateway/shop');
      const [address = ''] = await cluster.nodeAddresses();
      await untilServed('the shop', address, 'http://shop.test/');
      await assertInstalled(cluster, of(old, 'HTTPRoute', 'TLSRoute'));
    });
  },
};

const common = { apiVersion: 'gateway.networking.k8s.io/v1', metadata: { name: 'shop' } };
const gatewayOfShop = [
  {
    ...common,
    kind: 'Gateway',
    spec: { gatewayClassName: 'trireme', listeners: [{ name: 'http', port: 80, protocol: 'HTTP' }] },
  },
  {
    ...common,
    kind: 'HTTPRoute',
    spec: { parentRefs: [{ name: 'shop' }], rules: [{ backendRefs: [{ name: 'shop', port: 80 }] }] },
  },
];

function definitionsOf(trial: Trial, version: string, channel: string): readonly CustomResourceDefinition[] {
  const directory = trial.given(`gateway-api-${version}/config/crd/${channel}`);
  return readdirSync(directory)
    .flatMap((file) => parseYamlDocuments(readFileSync(join(directory, file), 'utf8')))
    .map(({ value }) => value as unknown as CustomResourceDefinition | null)
    .filter((object): object is CustomResourceDefinition => object?.kind === 'CustomResourceDefinition');
}

function essentials({ metadata: { name, labels, annotations }, spec }: CustomResourceDefinition): unknown {
  const versions = spec.versions.filter(({ served }) => served);
  const text = JSON.stringify({ name, labels, annotations, spec: { ...spec, versions } }, (key, value: unknown) =>
    key === 'description' && typeof value === 'string' ? undefined : value,
  );
  return JSON.parse(text);
}

function writeChart(
  trial: Trial,
  name: string,
  directory: string,
  definitions: readonly CustomResourceDefinition[],
): string {
  const chart = join(trial.directory, name);
  mkdirSync(join(chart, directory), { recursive: true });
  writeFileSync(join(chart, 'Chart.yaml'), JSON.stringify({ apiVersion: 'v2', name, version: '1.0.0' }));
  for (const each of definitions)
    writeFileSync(join(chart, directory, `${each.metadata.name}.yaml`), JSON.stringify(each, undefined, 1));
  return chart;
}

async function assertInstalled(cluster: Cluster, definitions: readonly CustomResourceDefinition[]): Promise<void> {
  const versionsOf = ({ spec }: CustomResourceDefinition) =>
    spec.versions.map(({ name, schema }) => [name, schema?.openAPIV3Schema?.description]);
  assert(definitions.length > 0);
  for (const each of definitions)
    assert.deepEqual(versionsOf(await cluster.get(`crd/${each.metadata.name}`)), versionsOf(each));
}

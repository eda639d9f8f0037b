import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '@trireme/programs';
import type { Service } from '@trireme/schema/types/core/v1';
import { parseYamlDocuments } from '@trireme/schema/yaml';
import { type Cluster, startCluster } from '../cluster.ts';
import type { Image } from '../image.ts';
import { request } from '../request.ts';
import { goProgram } from '../sources/go.ts';
import type { Program, Trial } from '../trial.ts';
import { untilServed, webServer } from '../web-server.ts';

export const gatewayApiVersion = '1.6.3';
const module = `sigs.k8s.io/gateway-api/conformance@v${gatewayApiVersion}`;
const edits = [`-require=sigs.k8s.io/gateway-api@v${gatewayApiVersion}`];
const profiles = ['HTTP', 'GRPC', 'TLS', 'TCP', 'UDP'].map((name) => `GATEWAY-${name}`);
const results = join(import.meta.dirname, '../../../../dist/ecosystem');

/** Answers with the request as JSON, at port 3000. Variables turn on TLS, gRPC, TCP and UDP. */
export async function echoImage(name: string): Promise<Image> {
  const program = await goProgram({ module, edits, package: './echo-basic' });
  return { name, files: { '/echo-basic': program }, entrypoint: ['/echo-basic'] };
}

export const gatewayConformance: Program = {
  name: 'gateway-conformance',
  version: gatewayApiVersion,
  async run(trial) {
    const suite = await goProgram({ module, edits, package: '.', test: true });
    const images = await imagesOfSuite(trial.given(`gateway-api-${gatewayApiVersion}/conformance`));
    const cluster = await startCluster(trial, { nodes: 2 });
    await checkNodeAddresses(trial, cluster);
    const network = await addPool(cluster);
    await cluster.load(...images);
    const log = join(results, 'gateway-conformance-suite.log');
    const report = join(trial.directory, 'report.yaml');
    // The suite tests the features that the status of the GatewayClass lists.
    const flags = {
      'gateway-class': 'trireme',
      'conformance-profiles': profiles.join(),
      'usable-address': `${network}.250`,
      'unusable-address': `${network}.251`,
      'report-output': report,
      organization: 'trireme',
      project: 'trireme',
      url: 'https://trireme.dev',
      version: 'checkout',
      contact: 'none',
      'timeout-config-overrides': 'GetTimeout:60;DeleteTimeout:60;MaxTimeToConsistency:90',
      'cleanup-base-resources': 'false',
      'test.run': '^TestConformance$',
      'test.parallel': '4',
      'test.timeout': '0',
      'test.v': 'true',
    };
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    mkdirSync(results, { recursive: true });
    trial.log(`the suite runs, and writes to ${log}`);
    const env = { KUBECONFIG: cluster.kubeconfig, LOG: log };
    const { code } = await run('sh', ['-c', 'exec "$0" "$@" >"$LOG" 2>&1', suite, ...args], {
      env,
      timeoutMs: 3_600_000,
    });
    assert(existsSync(report), `the suite wrote no report; see ${log}`);
    writeFileSync(join(results, 'gateway-conformance-report.yaml'), readFileSync(report));
    await checkReport(trial, readFileSync(report, 'utf8'));
    assert.equal(code, 0, `a test outside the profiles failed; see ${log}`);
  },
};

/** The suite needs an address for each Gateway, so it says nothing about a cluster without a pool. */
async function checkNodeAddresses(trial: Trial, cluster: Cluster): Promise<void> {
  const [address = ''] = await cluster.nodeAddresses();
  const gatewayOf = (name: string, protocol: string, port: number) => {
    const common = { apiVersion: 'gateway.networking.k8s.io/v1', metadata: { name } };
    const hostnames = protocol === 'HTTP' ? [`${name}.test`] : undefined;
    const rules = [{ backendRefs: [{ name: 'shop', port: 80 }] }];
    return [
      { ...common, kind: 'Gateway', spec: { gatewayClassName: 'trireme', listeners: [{ name, protocol, port }] } },
      { ...common, kind: `${protocol}Route`, spec: { parentRefs: [{ name }], hostnames, rules } },
    ];
  };
  const nodePortOf = async (name: string): Promise<number | undefined> => {
    await cluster.until('condition=Programmed', `gateway/${name}`);
    return (await cluster.get<Service>(`service/${name}-trireme`)).spec.ports?.[0]?.nodePort;
  };
  const gateways = [
    gatewayOf('a', 'HTTP', 80),
    gatewayOf('b', 'HTTP', 80),
    gatewayOf('c', 'TCP', 80),
    gatewayOf('d', 'TCP', 60_000),
  ];
  await cluster.apply(...webServer('shop', 'the shop'), ...gateways.flat());
  await trial.check("Gateways share the nodes' addresses", async () => {
    for (const host of ['a.test', 'b.test', 'd.test:60000']) await untilServed('the shop', address, `http://${host}/`);
  });
  await trial.check('those that collide there have node ports of their own', async () => {
    const port = await nodePortOf('b');
    await untilServed('the shop', address, `http://b.test:${port}/`);
    assert.equal((await request(address, `http://a.test:${port}/`)).status, 404);
    await untilServed('the shop', address, `http://c.test:${await nodePortOf('c')}/`);
  });
  await cluster.kubectl('delete gateways,deployments --all');
}

/** Gives each Service an address in the network of the nodes, which is known only after the first start. Returns its first three bytes. */
async function addPool(cluster: Cluster): Promise<string> {
  const [address = ''] = await cluster.nodeAddresses();
  const network = address.replace(/\.\d+$/, '');
  await cluster.trireme('down');
  await cluster.trireme(['up', '--no-install', '--timeout=10m', `--load-balancer=${network}.100-${network}.250`]);
  return network;
}

async function imagesOfSuite(root: string): Promise<readonly Image[]> {
  const manifests = ['base', 'tests'].flatMap((directory) =>
    readdirSync(join(root, directory))
      .filter((file) => file.endsWith('.yaml'))
      .map((file) => readFileSync(join(root, directory, file), 'utf8')),
  );
  const names = [...new Set(manifests.join('\n').match(/(?<=image: )\S+\/(echo-basic|coredns):\S+/g))];
  const images: Image[] = [];
  for (const name of names) images.push(await (name.includes('coredns') ? corednsImage(name) : echoImage(name)));
  return images;
}

/** Has only the plugins that the suite's Corefile names. `forward` does nothing, because that file forwards to public servers. */
const corednsMain = `package main

import (
	"github.com/coredns/caddy"
	"github.com/coredns/coredns/coremain"
	"github.com/coredns/coredns/plugin"
	_ "github.com/coredns/coredns/plugin/errors"
	_ "github.com/coredns/coredns/plugin/log"
	_ "github.com/coredns/coredns/plugin/whoami"
)

func main() {
	plugin.Register("forward", func(*caddy.Controller) error { return nil })
	coremain.Run()
}
`;

async function corednsImage(name: string): Promise<Image> {
  const program = await goProgram({
    module: `github.com/coredns/coredns@${name.split(':')[1]}`,
    package: '.',
    main: corednsMain,
  });
  return { name, files: { '/coredns': program }, entrypoint: ['/coredns'] };
}

interface Counts {
  readonly statistics: Readonly<Record<'Passed' | 'Failed' | 'Skipped', number>>;
  readonly failedTests?: readonly string[];
  readonly unsupportedFeatures?: readonly string[];
}

async function checkReport(trial: Trial, text: string): Promise<void> {
  type Report = {
    readonly profiles: readonly { readonly name: string; readonly core: Counts; readonly extended?: Counts }[];
  };
  const report = parseYamlDocuments(text)[0]?.value as unknown as Report;
  const countsOf = (counts: Counts | undefined): string => {
    const { Passed = 0, Failed = 0, Skipped = 0 } = counts?.statistics ?? {};
    return `${Passed} passed, ${Failed} failed, ${Skipped} skipped`;
  };
  for (const { name, core, extended } of report.profiles) {
    const lacking = extended?.unsupportedFeatures?.join(', ') ?? 'none';
    trial.log(`${name}: core ${countsOf(core)}; extended ${countsOf(extended)}; features not served: ${lacking}`);
  }
  for (const profile of profiles) {
    await trial.check(`the profile ${profile} passes`, async () => {
      const { core, extended } = report.profiles.find(({ name }) => name === profile) ?? {};
      assert.deepEqual([...(core?.failedTests ?? []), ...(extended?.failedTests ?? [])], []);
      assert.match(countsOf(core), /^[1-9]\d* passed, 0 failed, 0 skipped$/);
    });
  }
}

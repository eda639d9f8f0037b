import assert from 'node:assert/strict';
import { join } from 'node:path';
import { eventually } from '@trireme/programs';
import { type Cluster, startCluster } from '../cluster.ts';
import type { Image } from '../image.ts';
import { debianPackages } from '../sources/debian.ts';
import type { Program } from '../trial.ts';
import { gatewayOf, ingressOf, serverOf, untilServed, webServer } from '../web-server.ts';

const version = '1.21.1';
/** The Go module of cert-manager lacks these programs, so the user brings them. */
const parts = ['controller', 'webhook', 'cainjector', 'acmesolver', 'startupapicheck'];

export const certManager: Program = {
  name: 'cert-manager',
  version,
  async run(trial) {
    const chart = trial.given('cert-manager/chart');
    const images = parts.map((part) => ({
      name: `quay.io/jetstack/cert-manager-${part}:v${version}`,
      programs: { [`/${part}`]: trial.given(`cert-manager/bin/${part}`) },
      entrypoint: [`/${part}`],
      user: '1000',
    }));
    const pebble = await pebbleImage();
    const cluster = await startCluster(trial);
    const { kubectl, until } = cluster;
    await cluster.load(...images, pebble);
    await trial.check('the chart installs, with its hook that tries the webhook', () => {
      const tagged = { image: { tag: `v${version}` } };
      const others = Object.fromEntries(parts.slice(1).map((part) => [part, tagged]));
      const config = {
        apiVersion: 'controller.config.cert-manager.io/v1alpha1',
        kind: 'ControllerConfiguration',
        enableGatewayAPI: true,
      };
      return cluster.install('cert-manager', chart, { ...tagged, ...others, crds: { enabled: true }, config });
    });
    await trial.check('its webhook refuses a Certificate without a name', () =>
      assert.rejects(cluster.apply(certificateOf([])), /webhook\.cert-manager\.io" denied/),
    );
    const [address = ''] = await cluster.nodeAddresses();
    await kubectl([
      'create',
      'configmap',
      'trireme-dns',
      '-n',
      'kube-system',
      `--from-literal=hosts=${address} shop.test gateway.test`,
    ]);
    const ca = await startPebble(cluster, pebble.name);
    const revision = (): Promise<string> => kubectl('get certificate/shop -o jsonpath={.status.revision}');
    await trial.check('an Ingress gets a certificate by HTTP-01, and is served with it', async () => {
      const annotations = { 'cert-manager.io/issuer': 'pebble' };
      const tls = [{ hosts: ['shop.test'], secretName: 'shop' }];
      await cluster.apply(...webServer('shop', 'the shop'), ingressOf('shop', 'shop.test', { annotations, tls }));
      await until('condition=Ready', 'certificate/shop');
      await untilServed('the shop', address, 'https://shop.test/', { ca });
    });
    await trial.check('so does a Gateway', async () => {
      await cluster.apply(...gatewayOf('shop', 'gateway.test', { 'cert-manager.io/issuer': 'pebble' }));
      await until('condition=Ready', 'certificate/gateway');
      await untilServed('the shop', address, 'https://gateway.test/', { ca });
    });
    await trial.check('a deleted certificate is issued again, and the solver is removed', async () => {
      await kubectl('delete secret/shop');
      await eventually('issue again', async () => (await revision()) === '2' || undefined);
      await untilServed('the shop', address, 'https://shop.test/', { ca });
      const solvers = 'get pods,services,ingresses,httproutes -l acme.cert-manager.io/http01-solver -o name';
      await eventually('remove the solver', async () => (await kubectl(solvers)) === '' || undefined);
    });
  },
};

async function pebbleImage(): Promise<Image> {
  const root = await debianPackages({ suite: 'bookworm', packages: ['pebble'] });
  const pebble = {
    listenAddress: ':8080',
    managementListenAddress: ':8081',
    certificate: '/tls/tls.crt',
    privateKey: '/tls/tls.key',
    httpPort: 80,
    tlsPort: 443,
  };
  return {
    name: 'ecosystem.test/pebble:1',
    programs: { '/pebble': join(root, 'usr/bin/pebble') },
    texts: { '/pebble.json': JSON.stringify({ pebble }) },
    entrypoint: ['/pebble', '-config', '/pebble.json'],
    // Each order must pass a challenge.
    env: { PEBBLE_VA_NOSLEEP: '1', PEBBLE_WFE_NONCEREJECT: '0', PEBBLE_AUTHZREUSE: '0' },
  };
}

/** Starts the ACME server with the Issuer `pebble`, and returns the root of the certificates that it signs. */
async function startPebble({ apply, until, kubectl }: Cluster, image: string): Promise<string> {
  const volumes = [{ name: 'tls', secret: { secretName: 'pebble' } }];
  await apply(issuerOf('self', { selfSigned: {} }), certificateOf(['pebble.default']));
  await until('condition=Ready', 'certificate/pebble');
  await apply(...serverOf('pebble', { image, volumeMounts: [{ name: 'tls', mountPath: '/tls' }] }, { volumes }));
  await until('condition=Available', 'deployment/pebble');
  const acme = {
    server: 'https://pebble.default:80/dir',
    caBundle: await kubectl('get secret/pebble -o jsonpath={.data.ca\\.crt}'),
    privateKeySecretRef: { name: 'account' },
    solvers: [
      { http01: { ingress: { ingressClassName: 'trireme' } } },
      { selector: { dnsNames: ['gateway.test'] }, http01: { gatewayHTTPRoute: { parentRefs } } },
    ],
  };
  await apply(issuerOf('pebble', { acme }));
  await until('condition=Ready', 'issuer/pebble');
  const pod = await kubectl('get pods -l app=pebble -o jsonpath={.items[0].metadata.name}');
  return await kubectl(`get --raw /api/v1/namespaces/default/pods/https:${pod}:8081/proxy/roots/0`);
}

const apiVersion = 'cert-manager.io/v1';
const issuerOf = (name: string, spec: object) => ({ apiVersion, kind: 'Issuer', metadata: { name }, spec });
const certificateOf = (dnsNames: readonly string[]) => ({
  apiVersion,
  kind: 'Certificate',
  metadata: { name: 'pebble' },
  spec: { dnsNames, secretName: 'pebble', issuerRef: { name: 'self' } },
});

const parentRefs = [{ kind: 'Gateway', name: 'shop' }];

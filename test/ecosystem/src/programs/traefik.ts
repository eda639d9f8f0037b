import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { startCluster } from '../cluster.ts';
import type { Image } from '../image.ts';
import { request } from '../request.ts';
import { condaPackages } from '../sources/conda.ts';
import type { Program } from '../trial.ts';
import { ingressOf, untilServed, webServer } from '../web-server.ts';

const version = '3.7.1';

export async function traefikImage(): Promise<Image> {
  const programs = { '/traefik': join(await condaPackages(`traefik=${version}`), 'bin/traefik') };
  return { name: `docker.io/traefik:v${version}`, programs, entrypoint: ['/traefik'] };
}

export const traefik: Program = {
  name: 'traefik',
  version,
  async run(trial) {
    const chart = trial.given('traefik');
    const image = await traefikImage();
    const cluster = await startCluster(trial, { flags: ['--ingress=off'] });
    await cluster.load(image);
    await trial.check('the chart installs', () =>
      cluster.install('traefik', chart, {
        image: { tag: `v${version}` },
        global: { checkNewVersion: false, sendAnonymousUsage: false },
        providers: { kubernetesGateway: { enabled: true } },
        gateway: { listeners: { web: { namespacePolicy: { from: 'All' } } } },
      }),
    );
    const [address = ''] = await cluster.nodeAddresses();
    await cluster.apply(...webServer('shop', 'the shop'), ingressOf('shop', 'ingress.test'), ...ownKinds, httpRoute);
    await trial.check('an Ingress is served, and has the address of the load balancer', async () => {
      await untilServed('the shop', address, 'http://ingress.test/');
      await cluster.until(`jsonpath={.status.loadBalancer.ingress[0].ip}=${address}`, 'ingress/shop');
    });
    await trial.check('an IngressRoute is served, and its Middleware asks for a password', async () => {
      await untilServed('the shop', address, 'http://route.test/', { auth: 'ann:secret' });
      assert.equal((await request(address, 'http://route.test/')).status, 401);
    });
    await trial.check('its Gateway is programmed and serves an HTTPRoute', async () => {
      await untilServed('the shop', address, 'http://gateway.test/');
      await cluster.until('condition=Programmed', '-n traefik gateway/traefik-gateway');
    });
    await trial.check('the chart uninstalls', () => cluster.helm('uninstall traefik -n traefik --wait'));
  },
};

const metadata = { name: 'shop' };
const users = `ann:{SHA}${createHash('sha1').update('secret').digest('base64')}`;
const services = [{ name: 'shop', port: 80 }];

const ownKinds = [
  { apiVersion: 'v1', kind: 'Secret', metadata, stringData: { users } },
  { apiVersion: 'traefik.io/v1alpha1', kind: 'Middleware', metadata, spec: { basicAuth: { secret: 'shop' } } },
  {
    apiVersion: 'traefik.io/v1alpha1',
    kind: 'IngressRoute',
    metadata,
    spec: { routes: [{ match: 'Host(`route.test`)', priority: 5, middlewares: [metadata], services }] },
  },
];

const httpRoute = {
  apiVersion: 'gateway.networking.k8s.io/v1',
  kind: 'HTTPRoute',
  metadata,
  spec: {
    parentRefs: [{ name: 'traefik-gateway', namespace: 'traefik' }],
    hostnames: ['gateway.test'],
    rules: [{ backendRefs: services }],
  },
};

import assert from 'node:assert/strict';
import { createCa, issue } from '@trireme/pki';
import { eventually } from '@trireme/programs';
import { startCluster } from '../cluster.ts';
import { request } from '../request.ts';
import type { Program } from '../trial.ts';
import { ingressOf, serverOf } from '../web-server.ts';
import { echoImage, gatewayApiVersion } from './gateway-conformance.ts';

type Texts = Readonly<Record<string, string>>;
type Ask = (target?: string, options?: Parameters<typeof request>[2]) => ReturnType<typeof request>;
type Pair = Readonly<Record<'cert' | 'key', string>>;

interface Case {
  /** The Ingress has this name and the host NAME.test. */
  readonly name: string;
  /** Without the prefix of ingress-nginx. */
  readonly annotations: Texts;
  /** Default: 'echo'. */
  readonly service?: string;
  readonly hasTls?: boolean;
  verify(ask: Ask, client: Pair): Promise<void>;
}

/** The request as the endpoint has seen it. */
interface Echo {
  readonly path: string;
  readonly host: string;
  readonly proto: string;
  readonly pod: string;
  readonly headers: Readonly<Record<string, readonly string[]>>;
  readonly tls?: { readonly serverName: string };
}

async function echoOf(asked: ReturnType<Ask>): Promise<Echo> {
  const { status, body } = await asked;
  assert.equal(status, 200, body);
  return JSON.parse(body) as Echo;
}

const statusIs = async (asked: ReturnType<Ask>, status: number): Promise<void> =>
  assert.equal((await asked).status, status);
const many = <T>(count: number, one: () => Promise<T>): Promise<T[]> => Promise.all(Array.from({ length: count }, one));
const authServer = 'http://echo.default.svc';
/** The networks of the nodes of `up`, and so this machine's address there. */
const ownRange = '10.32.0.0/11';

const cases: readonly Case[] = [
  { name: 'allowed', annotations: { 'allowlist-source-range': ownRange }, verify: (ask) => statusIs(ask(), 200) },
  {
    name: 'not-allowed',
    annotations: { 'whitelist-source-range': '192.0.2.0/24' },
    verify: (ask) => statusIs(ask('/', { headers: { 'x-forwarded-for': '192.0.2.1' } }), 403),
  },
  { name: 'denied', annotations: { 'denylist-source-range': ownRange }, verify: (ask) => statusIs(ask(), 403) },
  {
    name: 'forward-auth',
    annotations: { 'auth-url': `${authServer}/`, 'auth-response-headers': 'X-User' },
    async verify(ask) {
      // The server sets the headers that this one names.
      const { headers } = await echoOf(ask('/', { headers: { 'x-echo-set-header': 'X-User:ann', 'x-user': 'root' } }));
      assert.deepEqual(headers['X-User'], ['ann']);
    },
  },
  {
    name: 'sign-in',
    annotations: { 'auth-url': `${authServer}/status/401`, 'auth-signin': 'https://login.test/' },
    verify: async (ask) =>
      assert.equal((await ask()).headers.location, 'https://login.test/?rd=http://sign-in.test%2F'),
  },
  {
    name: 'closed-auth-server',
    annotations: { 'auth-url': 'http://closed.default.svc/' },
    verify: (ask) => statusIs(ask(), 500),
  },
  {
    name: 'client-certificate',
    annotations: { 'auth-tls-secret': 'default/tls' },
    hasTls: true,
    async verify(ask, client) {
      assert.deepEqual((await echoOf(ask('/', client))).headers['Ssl-Client-Subject-Dn'], ['CN=ann']);
      await statusIs(ask(), 400);
    },
  },
  {
    name: 'https-backend',
    annotations: {
      'backend-protocol': 'HTTPS',
      'proxy-ssl-secret': 'default/tls',
      'proxy-ssl-verify': 'on',
      'proxy-ssl-name': 'echo.test',
      'proxy-ssl-server-name': 'on',
    },
    service: 'echo-tls',
    verify: async (ask) => assert.equal((await echoOf(ask())).tls?.serverName, 'echo.test'),
  },
  {
    name: 'https-backend-of-another-name',
    annotations: { 'backend-protocol': 'HTTPS', 'proxy-ssl-secret': 'default/tls', 'proxy-ssl-verify': 'on' },
    service: 'echo-tls',
    verify: (ask) => statusIs(ask(), 502),
  },
  {
    name: 'grpc-backend',
    annotations: { 'backend-protocol': 'GRPC' },
    service: 'echo-h2c',
    verify: async (ask) => assert.equal((await echoOf(ask())).proto, 'HTTP/2.0'),
  },
  { name: 'timeout', annotations: { 'proxy-read-timeout': '1' }, verify: (ask) => statusIs(ask('/?delay=8s'), 504) },
  {
    name: 'body-size',
    annotations: { 'proxy-body-size': '1k' },
    verify: (ask) => statusIs(ask('/', { method: 'POST', headers: { 'content-length': '2000' } }), 413),
  },
  {
    name: 'cors',
    annotations: { 'enable-cors': 'true', 'cors-allow-origin': 'https://app.test' },
    async verify(ask) {
      const { status, headers } = await ask('/', {
        method: 'OPTIONS',
        headers: { origin: 'https://app.test', 'access-control-request-method': 'PUT' },
      });
      assert.deepEqual([status, headers['access-control-allow-origin']], [204, 'https://app.test']);
    },
  },
  {
    name: 'redirect',
    annotations: { 'permanent-redirect': 'https://new.test/' },
    verify: (ask) => statusIs(ask(), 301),
  },
  {
    name: 'rewrite',
    annotations: { 'rewrite-target': '/new', 'upstream-vhost': 'inner.test' },
    verify: async (ask) =>
      assert.partialDeepStrictEqual(await echoOf(ask('/old')), { path: '/new', host: 'inner.test' }),
  },
  {
    name: 'affinity',
    annotations: { affinity: 'cookie' },
    async verify(ask) {
      const podsOf = async (headers: Texts): Promise<number> =>
        new Set((await many(20, () => echoOf(ask('/', { headers })))).map(({ pod }) => pod)).size;
      const cookie = (await ask()).headers['set-cookie']?.[0]?.split(';')[0] ?? '';
      assert.deepEqual([await podsOf({}), await podsOf({ cookie })], [2, 1]);
    },
  },
  {
    name: 'canary',
    annotations: {},
    async verify(ask) {
      assert.match((await echoOf(ask('/', { headers: { beta: 'always' } }))).pod, /^next-/);
      assert.match((await echoOf(ask())).pod, /^echo-/);
    },
  },
  {
    name: 'rate-limit',
    annotations: { 'limit-rps': '1' },
    verify: async (ask) =>
      assert.deepEqual(new Set((await many(30, () => ask())).map(({ status }) => status)), new Set([200, 503])),
  },
];

/** Not software of another project, but its annotations: the endpoints are the echo server of the Gateway API's suite. */
export const ingressAnnotations: Program = {
  name: 'ingress-annotations',
  version: `echo-basic ${gatewayApiVersion}`,
  async run(trial) {
    const image = await echoImage('ecosystem.test/echo:1');
    const validity = { validDays: 1, nowMs: Date.now() };
    const ca = await createCa({ subject: { commonName: 'CA' }, ...validity });
    const pairOf = async (commonName: string, dns: readonly string[]): Promise<Pair> => {
      const issued = await issue(ca, {
        subject: { commonName },
        names: { dns },
        usages: ['server', 'client'],
        ...validity,
      });
      return { cert: issued.certificatePem, key: issued.privateKeyPem };
    };
    const [server, client] = [await pairOf('echo', ['echo.test', 'client-certificate.test']), await pairOf('ann', [])];
    const cluster = await startCluster(trial, { nodes: 2 });
    await cluster.load(image);
    const stringData = { 'ca.crt': ca.certificatePem, 'tls.crt': server.cert, 'tls.key': server.key };
    await cluster.apply(
      { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'tls' }, stringData },
      ...['echo', 'next', 'closed'].flatMap((name) => echoServer(name, image.name)),
      ...otherObjects,
      ...cases.map(ingressOfCase),
      ingressOfCase({ name: 'canary', service: 'next', annotations: { canary: 'true', 'canary-by-header': 'beta' } }),
    );
    await cluster.kubectl('scale deployment/echo --replicas=2');
    for (const name of ['echo', 'next', 'closed'])
      await cluster.kubectl(`rollout status deployment/${name} --timeout=10m`);
    const addresses = await cluster.nodeAddresses();
    for (const { name, hasTls, verify } of cases) {
      await trial.check(`${name}, at each node`, async () => {
        for (const address of addresses) {
          const ask: Ask = (target = '/', options = {}) =>
            request(address, `http${hasTls ? 's' : ''}://${name}.test${target}`, { ca: ca.certificatePem, ...options });
          await eventually(name, () => verify(ask, client).then(() => true));
        }
      });
    }
  },
};

function echoServer(name: string, image: string): readonly object[] {
  const texts = { HTTP_PORT: '8080', TLS_SERVER_CERT: '/tls/tls.crt', TLS_SERVER_PRIVKEY: '/tls/tls.key' };
  const env = [
    ...Object.entries(texts).map(([key, value]) => ({ name: key, value })),
    { name: 'POD_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
  ];
  return serverOf(
    name,
    { image, env, volumeMounts: [{ name: 'tls', mountPath: '/tls' }] },
    { volumes: [{ name: 'tls', secret: { secretName: 'tls' } }] },
  );
}

const otherObjects = [
  ...Object.entries({ 'echo-tls': 8443, 'echo-h2c': 3001 }).map(([name, targetPort]) => ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name },
    spec: { selector: { app: 'echo' }, ports: [{ port: 80, targetPort }] },
  })),
  {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'closed' },
    spec: { podSelector: { matchLabels: { app: 'closed' } } },
  },
];

function ingressOfCase({ name, annotations, service = 'echo', hasTls }: Omit<Case, 'verify'>): object {
  const prefixed = Object.entries(annotations).map(([key, value]) => [`nginx.ingress.kubernetes.io/${key}`, value]);
  const tls = hasTls ? [{ hosts: [`${name}.test`], secretName: 'tls' }] : [];
  const ingress = ingressOf(service, `${name}.test`, { annotations: Object.fromEntries(prefixed), tls });
  return { ...ingress, metadata: { ...ingress.metadata, name: `${name}-${service}` } };
}

import { once } from 'node:events';
import { type IncomingHttpHeaders, type IncomingMessage, request as requestHttp } from 'node:http';
import { type RequestOptions, request as requestHttps } from 'node:https';
import { text } from 'node:stream/consumers';
import { gatewayRouting } from '@trireme/gateway-api';
import { createGatewayView } from '@trireme/gateway-api/testing';
import { ingressSource, mergeRoutings, withClusterRanges } from '@trireme/http-routing';
import { createCa, issue } from '@trireme/pki';
import { host, type TestProxy } from './world.ts';

type Texts = Readonly<Record<string, string>>;

let count = 0;
/** `url` is 'host/path'. Names of annotations without a slash get the prefix of ingress-nginx. */
export function ingress(url: string, annotations: Texts = {}, service = 'web', pathType = 'Prefix'): object {
  const { hostname, pathname } = new URL(`http://${url}`);
  const path = { path: pathname, pathType, backend: { service: { name: service, port: { number: 80 } } } };
  const prefixed = Object.entries(annotations).map(([name, value]) => [
    name.includes('/') ? name : `nginx.ingress.kubernetes.io/${name}`,
    value,
  ]);
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { name: `i${count++}`, annotations: Object.fromEntries(prefixed) },
    spec: {
      ingressClassName: annotations['kubernetes.io/ingress.class'] ?? 'trireme',
      rules: [{ host: hostname, http: { paths: [path] } }],
    },
  };
}

export function secret(name: string, texts: Texts, namespace = 'default'): object {
  const data = Object.fromEntries(Object.entries(texts).map(([key, value]) => [key, btoa(value)]));
  return { apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace }, data };
}

/** Routes by these objects. `services` has the ports of the endpoints of each Service. */
export async function serve(
  proxy: TestProxy,
  services: Readonly<Record<string, readonly number[]>>,
  objects: readonly (object | string)[],
  trustedRanges?: readonly string[],
): Promise<void> {
  const all = [
    {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'IngressClass',
      metadata: { name: 'trireme' },
      spec: { controller: 'trireme.dev/ingress' },
    },
    ...Object.keys(services).map((name) => ({
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name },
      spec: { ports: [{ port: 80 }] },
    })),
    ...objects,
  ];
  const view = createGatewayView(...all.map((each) => (typeof each === 'string' ? each : JSON.stringify(each))));
  const routing = withClusterRanges(
    { ...mergeRoutings([ingressSource.route(view), gatewayRouting.route(view)]), trustedRanges },
    view,
  );
  // A node sends the routing to its data path as JSON.
  await proxy.route(JSON.parse(JSON.stringify(routing)));
  proxy.setBackends(
    Object.entries(services).map(([name, ports]) => [
      `default/${name}:80`,
      { protocol: 'http', endpoints: ports.map((port) => ({ address: host, port })) },
    ]),
  );
}

export interface Reply {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

export type Asking = Omit<RequestOptions, 'headers'> & { readonly headers?: Texts; readonly body?: string };

/** Sends a request to the data path, with the path as it is spelled in `url`. */
export async function ask(proxy: TestProxy, url: string, { headers, body, ...options }: Asking = {}): Promise<Reply> {
  const [, tls, name = '', path] = /^http(s?):\/\/([^/]+)(.*)$/.exec(url) ?? [];
  const request = (tls ? requestHttps : requestHttp)({
    host,
    port: proxy.portOf(tls ? 443 : 80),
    path,
    agent: false,
    servername: name,
    rejectUnauthorized: false,
    headers: { host: name, ...headers },
    ...options,
  });
  const [answer] = (await once(request.end(body), 'response')) as [IncomingMessage];
  return { status: answer.statusCode ?? 0, headers: answer.headers, body: await text(answer) };
}

export async function createTestCa(commonName: string) {
  const validity = { validDays: 1, nowMs: Date.now() };
  const ca = await createCa({ subject: { commonName }, ...validity });
  return {
    pem: ca.certificatePem,
    async issue(name: string) {
      const issued = await issue(ca, { subject: { commonName: name }, usages: ['server', 'client'], ...validity });
      return { cert: issued.certificatePem, key: issued.privateKeyPem };
    },
  };
}

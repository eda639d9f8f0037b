import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { createHttpsServer } from '@trireme/adapter-http';
import { type ApiClient, createApiClient } from '@trireme/client';
import type { SimulatedCluster } from '@trireme/cluster/node';
import { serviceaccounts } from '@trireme/cluster/resources';
import { serveDashboard, startDashboard } from '@trireme/dashboard-host';
import { createCa, issue, kubeconfig } from '@trireme/pki';
import { type HttpHandler, silentLogger } from '@trireme/ports';
import { contextTarget, type Target } from '@trireme/target';
import type { VirtualTime } from '@trireme/testkit';

export interface User {
  readonly commonName: string;
  readonly organizations: readonly string[];
}

export const administrator = (commonName: string): User => ({ commonName, organizations: ['system:masters'] });

/** A client whose writes have this user as their author. It needs somebody to advance the clock. */
export function clientOf(cluster: SimulatedCluster, user: User): ApiClient {
  const peer = { address: '127.0.0.1:1', certificate: { ...user, fingerprint: user.commonName } };
  return createApiClient({ request: (request) => cluster.handler(request, peer) }, { time: cluster.time });
}

export async function tokenOf(cluster: SimulatedCluster, namespace: string, name: string): Promise<string> {
  const request = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec: {} };
  const accounts = clientOf(cluster, administrator('test')).resource(serviceaccounts);
  const { status } = await accounts.createSubresource<object, { status: { token: string } }>(
    { namespace, name },
    'token',
    request,
  );
  return status.token;
}

export interface ServedCluster {
  /** Starts a dashboard for a user, and returns its address. `wrap` changes the answers of the API. */
  dashboard(user: User, wrap?: (handler: HttpHandler) => HttpHandler, others?: readonly Target[]): Promise<string>;
  /** Writes a kubeconfig for a user. */
  target(user: User, clusterName?: string, wrap?: (handler: HttpHandler) => HttpHandler): Promise<Target>;
  /** Starts the dashboard that runs inside a cluster, where users sign in, and returns its address. */
  dashboardWithLogin(): Promise<string>;
  close(): Promise<void>;
}

/** Serves a cluster on a virtual clock to browsers. From now on its clock follows the real one. `app`: the built dashboard. */
export async function serveCluster(cluster: SimulatedCluster, time: VirtualTime, app: string): Promise<ServedCluster> {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-dashboard-'));
  // TLS checks the certificates by the real clock, and the API server by the virtual one, which can be a day behind.
  const validity = { validDays: 30, nowMs: Date.now() - 2 * 86_400_000 };
  const ca = await createCa({ subject: { commonName: 'dashboard tests' }, ...validity });
  const serving = await issue(ca, {
    subject: { commonName: 'api' },
    usages: ['server'],
    names: { dns: [], ips: ['127.0.0.1'] },
    ...validity,
  });
  const tls = { cert: serving.certificatePem, key: serving.privateKeyPem, clientCa: ca.certificatePem };
  const closers: (() => Promise<void>)[] = [];
  let isRunning = true;
  const keepPace = async (): Promise<void> => {
    for (let lastMs = performance.now(); isRunning; ) {
      await delay(15);
      const passedMs = Math.floor(performance.now() - lastMs);
      lastMs += passedMs;
      await time.advance(passedMs);
    }
  };
  const pace = keepPace();
  const listen = { host: '127.0.0.1', port: 0 };
  const serveApi = async (handler: HttpHandler): Promise<string> => {
    const server = await createHttpsServer({ handler, listen: [listen], tls, logger: silentLogger });
    closers.push(() => server.close(0));
    return `https://127.0.0.1:${server.addresses[0]?.port}`;
  };
  const target: ServedCluster['target'] = async (user, clusterName = 'production', wrap = (handler) => handler) => {
    const server = await serveApi(wrap(cluster.handler));
    const credentials = await issue(ca, { subject: user, usages: ['client'], ...validity });
    const file = join(directory, `${new URL(server).port}.yaml`);
    writeFileSync(
      file,
      kubeconfig({ clusterName, userName: user.commonName, server, caPem: ca.certificatePem, credentials }),
    );
    return contextTarget([file]);
  };
  return {
    target,
    async dashboard(user, wrap, others) {
      const host = await startDashboard(await target(user, 'production', wrap), { directory: app, others });
      closers.push(host.close);
      return host.url;
    },
    async dashboardWithLogin() {
      const [server, caFile] = [await serveApi(cluster.handler), join(directory, 'ca.crt')];
      writeFileSync(caFile, ca.certificatePem);
      const host = await serveDashboard({ cluster: 'production', server, caFile, listen, directory: app });
      closers.push(() => host.close(0));
      return `http://127.0.0.1:${host.addresses[0]?.port}/`;
    },
    async close() {
      for (const close of closers.toReversed()) await close();
      isRunning = false;
      await pace;
      await cluster.stop();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

/** Answers as another Kubernetes does: no records, no `why`, and the parameter `at` is ignored. */
export const withoutExtensions =
  (handler: HttpHandler): HttpHandler =>
  async (request, peer) =>
    /^\/apis\/trireme\.dev\/|\/why(\?|$)/.test(request.path)
      ? { status: 404, headers: { 'content-type': 'text/plain' }, body: new TextEncoder().encode('404 page not found') }
      : await handler({ ...request, path: request.path.replace(/([?&])at=[^&]*/, '$1') }, peer);

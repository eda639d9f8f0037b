import { join } from 'node:path';
import { createHttpServer } from '@trireme/adapter-http';
import { programRoot } from '@trireme/adapter-supervisor';
import { createSystemTime } from '@trireme/adapter-system';
import { StatusError } from '@trireme/api-machinery';
import { messageOf } from '@trireme/base';
import { requestJson } from '@trireme/client';
import { membersPath } from '@trireme/membership';
import { type Headers, type HttpTransport, silentLogger } from '@trireme/ports';
import { collectStatus } from '@trireme/status';
import { accessOf, connect, serverOf, type Target } from '@trireme/target';
import { text } from './answers.ts';
import { listBackupFiles } from './backup-files.ts';
import { guardLoopback } from './loopback-guard.ts';
import { createPortForwards } from './port-forwards.ts';
import { createRoutes } from './routes.ts';
import { readStaticFiles, type StaticFiles } from './static-files.ts';

export interface DashboardOptions {
  /** Default: a free one. */
  readonly port?: number | undefined;
  /** The built app. Default: `dist/dashboard` of the program. */
  readonly directory?: string | undefined;
  /** The clusters that the user can switch to. Each is contacted only when it is opened. */
  readonly others?: readonly Target[] | undefined;
}

export interface Dashboard {
  /** Contains the secret. It sets a cookie, and redirects to the app with the same fragment. */
  readonly url: string;
  /** An address like `url` that works once. */
  singleUseUrl(): string;
  close(): Promise<void>;
}

/** Serves the dashboard on 127.0.0.1, as the user of a kubeconfig. */
export async function startDashboard(target: Target, options: DashboardOptions): Promise<Dashboard> {
  const files = readStaticFiles(options.directory ?? join(programRoot(), 'dist/dashboard'));
  const targets = [target, ...(options.others ?? [])];
  const opened = new Map([[target, openCluster(target, targets, files)]]);
  // There is no current cluster. The app's requests are relative to its page, so the address of a tab decides alone.
  const guard = guardLoopback(async (request, peer) => {
    const [prefix = '', at = 0] = /^\/clusters\/([1-9]\d*)(?=\/)/.exec(request.path) ?? [];
    const wanted = targets[Number(at)];
    if (!wanted) return text(404, 'The dashboard has no such cluster.');
    if (isFromOtherCluster(request.headers, prefix)) return text(403, 'A page may reach only its own cluster.');
    try {
      const cluster = opened.get(wanted) ?? openCluster(wanted, targets, files);
      opened.set(wanted, cluster);
      return cluster.routes({ ...request, path: request.path.slice(prefix.length) }, peer);
    } catch (error) {
      return text(502, `Cannot open the cluster ${wanted.name}: ${messageOf(error)}`);
    }
  });
  const address = { host: '127.0.0.1', port: options.port ?? 0 };
  const server = await createHttpServer({ handler: guard.handler, logger: silentLogger }, address);
  const origin = `http://${address.host}:${server.addresses[0]?.port}`;
  return {
    url: `${origin}${guard.entrance}`,
    singleUseUrl: () => `${origin}${guard.singleEntrance()}`,
    async close() {
      await server.close(0);
      for (const { forwards, transport } of opened.values()) {
        forwards.close();
        await transport.close?.();
      }
    },
  };
}

/** A page builds paths from the names that its cluster reports, and a name with `../` would lead to another cluster. */
function isFromOtherCluster({ referer, 'sec-fetch-dest': use }: Headers, prefix: string): boolean {
  if (referer === undefined || use === 'document') return false;
  const [, own = ''] = /^\/[^/]+(\/clusters\/\d+)\//.exec(URL.parse(referer)?.pathname ?? '') ?? [];
  return own !== prefix;
}

const nameOf = ({ login, name }: Target): string => login?.name ?? name;

/** Runs the cluster's credential plugin, if it has one. */
function openCluster(target: Target, targets: readonly Target[], files: StaticFiles) {
  // Spare members may be those of a restored copy, and the dashboard also writes.
  const transport = connect({ ...target, spareUrls: [] });
  const forwards = createPortForwards(transport);
  const { name: context, namespace = 'default' } = accessOf(target);
  const isFirst = target === targets[0];
  const clusters = targets.map((each, at) => ({
    name: nameOf(each),
    server: serverOf(each),
    href: each === target ? undefined : `${isFirst ? './' : '../../'}${at === 0 ? '' : `clusters/${at}/`}`,
  }));
  const flags = isFirst ? undefined : ['--kubeconfig', target.kubeconfig, '--context', context];
  const routes = createRoutes({
    files,
    forwards,
    backups: () => listBackupFiles(target),
    time: createSystemTime(),
    sessionOf: () => ({ cluster: context, namespace, login: 'none', ...(targets.length > 1 && { clusters, flags }) }),
    transportOf: () => transport,
    status: () => requireMembers(transport).then(() => collectStatus(target)),
  });
  return { routes, forwards, transport };
}

/** Throws a StatusError if the server is not Trireme, or if the user may not see its members. */
async function requireMembers(transport: HttpTransport): Promise<void> {
  await requestJson(transport, { path: membersPath, signal: AbortSignal.timeout(5000) }).catch((error: unknown) => {
    if (error instanceof StatusError && [401, 403, 404].includes(error.status.code ?? 0)) throw error;
  });
}

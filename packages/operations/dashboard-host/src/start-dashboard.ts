import { join } from 'node:path';
import { createHttpServer } from '@trireme/adapter-http';
import { programRoot } from '@trireme/adapter-supervisor';
import { createSystemTime } from '@trireme/adapter-system';
import { StatusError } from '@trireme/api-machinery';
import { requestJson } from '@trireme/client';
import { membersPath } from '@trireme/membership';
import { type HttpTransport, silentLogger } from '@trireme/ports';
import { collectStatus } from '@trireme/status';
import { accessOf, connect, type Target } from '@trireme/target';
import { guardLoopback } from './loopback-guard.ts';
import { createRoutes } from './routes.ts';
import { readStaticFiles } from './static-files.ts';

export interface DashboardOptions {
  /** Default: a free one. */
  readonly port?: number | undefined;
  /** The built app. Default: `dist/dashboard` of the program. */
  readonly directory?: string | undefined;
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
  const transport = connect(target);
  const { name: context, namespace = 'default' } = accessOf(target);
  const routes = createRoutes({
    files,
    time: createSystemTime(),
    sessionOf: () => ({ cluster: context, namespace, login: 'none' }),
    transportOf: () => transport,
    status: () => requireMembers(transport).then(() => collectStatus(target)),
  });
  const guard = guardLoopback(routes);
  const address = { host: '127.0.0.1', port: options.port ?? 0 };
  const server = await createHttpServer({ handler: guard.handler, logger: silentLogger }, address);
  const origin = `http://${address.host}:${server.addresses[0]?.port}`;
  return {
    url: `${origin}${guard.entrance}`,
    singleUseUrl: () => `${origin}${guard.singleEntrance()}`,
    async close() {
      await server.close(0);
      await transport.close?.();
    },
  };
}

/** Throws a StatusError if the server is not Trireme, or if the user may not see its members. */
async function requireMembers(transport: HttpTransport): Promise<void> {
  await requestJson(transport, { path: membersPath }).catch((error: unknown) => {
    if (error instanceof StatusError && [401, 403, 404].includes(error.status.code ?? 0)) throw error;
  });
}

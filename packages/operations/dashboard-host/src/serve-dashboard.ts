import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createHttpServer, createHttpsTransport, type HttpsServer } from '@trireme/adapter-http';
import { programRoot } from '@trireme/adapter-supervisor';
import { createSystemTime } from '@trireme/adapter-system';
import { statusErrors } from '@trireme/api-machinery';
import { type HttpTransport, silentLogger } from '@trireme/ports';
import type { OpenIdOptions } from './openid.ts';
import { createRoutes } from './routes.ts';
import { signInOf } from './session-cookie.ts';
import { readStaticFiles } from './static-files.ts';
import { withLogin } from './with-login.ts';

export interface ServeOptions {
  /** The name that the app shows. */
  readonly cluster: string;
  /** The URL of the API, and the file with its CAs. */
  readonly server: string;
  readonly caFile: string;
  readonly listen: { readonly host: string; readonly port: number };
  readonly openId?: OpenIdOptions | undefined;
  /** The built app. Default: `dist/dashboard` of the program. */
  readonly directory?: string | undefined;
}

/** Serves the dashboard to users who sign in, as its pod does. It has no credentials of its own. */
export async function serveDashboard(options: ServeOptions): Promise<HttpsServer> {
  const { cluster, openId } = options;
  // The CAs change during a rotation.
  const api = createHttpsTransport({
    endpoints: [options.server],
    tls: () => ({ ca: readFileSync(options.caFile, 'utf8') }),
  });
  const connect = (token: string): HttpTransport => ({
    request: (sent) => api.request({ ...sent, headers: { ...sent.headers, authorization: `Bearer ${token}` } }),
  });
  const routes = createRoutes({
    files: readStaticFiles(options.directory ?? join(programRoot(), 'dist/dashboard')),
    time: createSystemTime(),
    // The provider returns users to one address. At others, such as that of kubectl proxy, they need a token.
    sessionOf: ({ headers }) => ({
      cluster,
      namespace: 'default',
      login: openId && new URL(openId.url).host === headers.host ? 'openid' : 'token',
    }),
    transportOf({ headers }) {
      const signIn = signInOf(headers);
      return signIn && connect(signIn.token);
    },
    // A pod may not reach the members one by one, and would report them as silent.
    status: () => Promise.reject(statusErrors.unknownResource()),
  });
  const server = await createHttpServer(
    { handler: withLogin(routes, connect, openId), logger: silentLogger },
    options.listen,
  );
  return { ...server, close: (graceMs) => server.close(graceMs).then(() => api.close?.()) };
}

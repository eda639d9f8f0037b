import { randomUUID } from 'node:crypto';
import { createHttpServer } from '@trireme/adapter-http';
import { urlAt } from '@trireme/async';
import { messageOf } from '@trireme/base';
import { maskValues, type Revision } from '@trireme/helm-releases';
import { getRelease, readContent } from '@trireme/helm-releases/host';
import {
  type HttpHandler,
  type HttpRequest,
  type HttpResponse,
  type HttpTransport,
  silentLogger,
} from '@trireme/ports';
import { helmProgram } from '@trireme/server/helm-program';
import { failure, failureOf, json } from './answers.ts';
import { only } from './api-proxy.ts';

/** helm waits five minutes for each hook. */
const limitMs = 1_800_000;

/** Runs `helm rollback` as the user. The query has `namespace`, `name`, `to`, the latest revision that the user saw in `from`, and `dryRun`. */
export async function rollBackRelease(transport: HttpTransport, request: HttpRequest): Promise<HttpResponse> {
  const { namespace, name, from, to, dryRun } = Object.fromEntries(urlAt('http://host', request.path).searchParams);
  if (!namespace || !name) return failure(400, 'roll back a release: give its namespace and name');
  const { latest, revisions } = await getRelease(transport, { namespace, name });
  const target = revisions.find(({ number }) => `${number}` === to);
  if (!target) return failure(404, `roll back ${name}: Helm keeps no revision ${to}`);
  if (`${latest.number}` !== from)
    return failure(
      409,
      `roll back ${name}: it has reached revision ${latest.number} in the meantime. Review that first`,
    );
  const contents = await Promise.all([target, latest].map((revision) => readContent(transport, revision)));
  return await runHelm(transport, target, dryRun === undefined ? [] : ['--dry-run']).catch((error: unknown) =>
    failure(502, contents.reduce(maskValues, messageOf(error))),
  );
}

/** helm reaches the API through the transport, below a secret path. A kubeconfig file could name another cluster by now. */
async function runHelm(transport: HttpTransport, target: Revision, flags: readonly string[]): Promise<HttpResponse> {
  const prefix = `/${randomUUID()}`;
  const handler: HttpHandler = async ({ method, path, headers, body, signal }) => {
    if (!path.startsWith(`${prefix}/`)) return failure(404, 'no such route');
    const sent = only(headers, ['accept', 'content-type', 'content-length', 'user-agent']);
    const answer = await transport
      .request({ method, path: path.slice(prefix.length), headers: sent, body, signal })
      .catch(failureOf);
    return {
      status: answer.status,
      headers: only(answer.headers, ['content-type', 'content-encoding', 'retry-after']),
      body: answer.body,
    };
  };
  const proxy = await createHttpServer({ handler, logger: silentLogger }, { host: '127.0.0.1', port: 0 });
  try {
    const helm = helmProgram(async () =>
      JSON.stringify({
        clusters: [{ name: 'api', cluster: { server: `http://127.0.0.1:${proxy.addresses[0]?.port}${prefix}` } }],
        contexts: [{ name: 'api', context: { cluster: 'api' } }],
        'current-context': 'api',
      }),
    );
    if (helm.obstacle())
      return failure(501, 'helm is not installed where the dashboard runs. Run the command below yourself.');
    const commands = [['rollback', ...flags, '--', target.name, `${target.number}`]];
    // A closed page must not stop helm halfway.
    await helm.run({ place: target, commands, limitMs }, new AbortController().signal);
    return json({});
  } finally {
    await proxy.close(0);
  }
}

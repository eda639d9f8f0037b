import type { Table } from '@trireme/api-machinery';
import { urlAt } from '@trireme/async';
import { type Bytes, utf8 } from '@trireme/base';
import { type Body, type HttpRequest, type HttpTransport, readBody, sleep, type Time } from '@trireme/ports';
import { readLines } from '@trireme/telemetry/queries';

const watchSeconds = 5;
/** Keeps a server that ends each watch at once from being flooded. */
const restMs = 100;

/**
 * A quiet watch looks like a dead one, and bookmarks come only once a minute. So this transport lets the server end each watch
 * after five seconds, reports that with an empty line, and continues from the last version. The line proves the whole path.
 */
export function withRenewedWatches(transport: HttpTransport, time: Time): HttpTransport {
  return {
    async request(request) {
      const { pathname, searchParams: query } = urlAt('http://host', request.path);
      const isRenewable = query.get('watch') === 'true' && query.has('resourceVersion') && !query.has('timeoutSeconds');
      if (!isRenewable) return await transport.request(request);
      query.set('timeoutSeconds', String(watchSeconds));
      const next = (): HttpRequest => ({ ...request, path: `${pathname}?${query}` });
      async function* renewed(first: Body): AsyncGenerator<Bytes> {
        for (let body = first; ; ) {
          let last: string | undefined;
          for await (const lines of readLines(body)) {
            last = lines.at(-1) ?? last;
            yield utf8(`${lines.join('\n')}\n`);
          }
          const version = last ? versionOf(last) : query.get('resourceVersion');
          if (!version) return;
          query.set('resourceVersion', version);
          yield utf8('\n');
          await sleep(time, restMs, request.signal);
          const response = await transport.request(next());
          // The app watches again, and then gets the refusal itself.
          if (response.status !== 200) return void (await readBody(response.body, 0));
          body = response.body;
        }
      }
      const response = await transport.request(next());
      return response.status === 200 ? { ...response, body: renewed(response.body) } : response;
    },
  };
}

/** Undefined for an event of the type ERROR. */
function versionOf(line: string): string | undefined {
  const { object } = JSON.parse(line) as { object: Partial<Table> };
  return object.metadata?.resourceVersion ?? object.rows?.at(-1)?.object?.metadata.resourceVersion;
}

import { withQuery } from '@trireme/client/paths';
import type { ObjectList } from '@trireme/schema';
import type { Pod } from '@trireme/schema/types/core/v1';
import { type LogItem, type LogsQuery, logsPath } from '@trireme/telemetry';
import { asRequestError, RequestError, read } from './request.ts';
import { streamLines } from './stream.ts';

interface Reader {
  readonly signal: AbortSignal;
  readonly onItem: (item: LogItem) => void;
}

const mostStreams = 20;

/** Another Kubernetes has only the log of each container that still exists. The caller filters and sorts the lines. */
async function readEachContainer(namespace: string, query: LogsQuery, { signal, onItem }: Reader): Promise<void> {
  const root = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods`;
  const selectors = { labelSelector: query.labelSelector, fieldSelector: query.pod && `metadata.name=${query.pod}` };
  const { items } = await read<ObjectList<Pod>>(withQuery(root, selectors), { signal });
  const job = query.jobs?.replace('*', '');
  const sources = items
    .filter(({ metadata }) => job === undefined || metadata.labels?.['job-name']?.startsWith(job))
    .flatMap((pod) => (pod.spec?.containers ?? []).map(({ name }) => ({ pod, container: name })))
    .filter(({ container }) => !query.container || container === query.container);
  if (sources.length > mostStreams)
    onItem({ unread: { node: '', message: `Only ${mostStreams} of ${sources.length} containers are shown.` } });
  await Promise.all(
    sources.slice(0, mostStreams).map(({ pod: { metadata, spec }, container }) => {
      const source = { pod: metadata.name ?? '', uid: metadata.uid ?? '', container, node: spec?.nodeName ?? '' };
      const path = withQuery(`${root}/${source.pod}/log`, {
        container,
        timestamps: true,
        follow: true,
        tailLines: query.tail,
        sinceTime: query.since,
      });
      const onLine = (line: string): void => {
        const [time = '', text = ''] = line.split(/ (.*)/s);
        onItem({ ...source, stream: 'stdout', time, text });
      };
      return streamLines(path, onLine, { signal }).catch((thrown: unknown) => {
        const error = asRequestError(thrown);
        // Other codes are answers about this one container.
        if ([0, 502].includes(error.code)) throw error;
        onItem({ unread: { node: source.node, message: error.message } });
      });
    }),
  );
}

/** Passes on the lines of all selected pods, and resolves at their end. Trireme's followed logs have no end. */
export async function readLogs(namespace: string, query: LogsQuery, reader: Reader): Promise<void> {
  try {
    await streamLines(logsPath(namespace, query), (line) => reader.onItem(JSON.parse(line)), reader);
    if (query.follow) throw new RequestError(0, 'The server has ended the stream.');
  } catch (error) {
    if (asRequestError(error).code !== 404 || query.until) throw error;
    await readEachContainer(namespace, query, reader);
  }
}

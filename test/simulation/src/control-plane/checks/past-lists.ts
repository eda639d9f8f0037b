import { emptyBytes, fromUtf8 } from '@trireme/base';
import type { Simulation } from '@trireme/cluster/node';
import { type ApiObject, pods } from '@trireme/cluster/resources';
import { readBody } from '@trireme/ports';

const everyChanges = 10;

const versionsOf = (objects: readonly ApiObject[]): string =>
  objects
    .map(({ metadata }) => `${metadata.name}@${metadata.resourceVersion}`)
    .sort()
    .join(' ');

/** The list of pods at a past revision is the list that the store had then. Returns the function that asks the history. */
export function rememberLists({ client, eachChange, state }: Simulation): () => Promise<void> {
  const seen = new Map<string | undefined, string>();
  let changes = 0;
  eachChange('past-lists', pods, ({ type, object }) => {
    if (type !== 'deleted' && changes++ % everyChanges === 0)
      seen.set(object.metadata.resourceVersion, versionsOf(state.list(pods)));
  });
  const get = async (path: string) => {
    const { status, body } = await client.raw({ method: 'GET', path, headers: {} });
    return { status, ...JSON.parse(fromUtf8((await readBody(body, 2 ** 24)) ?? emptyBytes)) };
  };
  return async () => {
    for (const [revision, then] of [...seen]) {
      const answer = await get(`/api/v1/pods?atRevision=${revision}`);
      const now = answer.items ? versionsOf(answer.items) : answer.message;
      if (now !== then)
        throw new Error(`past-lists: revision ${revision} had the pods ${then}, but the history says: ${now}`);
    }
  };
}

import { isStatus } from '@trireme/api-machinery';
import { messageOf } from '@trireme/base';
import type { ReleaseName } from '@trireme/helm-releases';
import { getRelease, listReleases, readContent } from '@trireme/helm-releases/host';
import type { Explanation, Finding } from '../finding.ts';
import { withDetails } from '../finding.ts';
import { explainRelease, failureNotes, releaseStates } from '../kinds/release.ts';
import { createAnswers } from './answers.ts';
import { createClusterReader, type ReaderDeps } from './cluster-reader.ts';

/** Explains a release of Helm. Only questions about releases read the content of a Secret: the record lists the objects. No value is shown. */
export async function askRelease(deps: ReaderDeps, wanted: ReleaseName): Promise<Explanation> {
  const release = await getRelease(deps.transport, wanted);
  const unread: string[] = [];
  const content = await readContent(deps.transport, release.latest).catch(
    (error: unknown) =>
      void unread.push(`its record (${isStatus(error, 'Forbidden') ? 'forbidden' : messageOf(error)})`),
  );
  const reading = explainRelease(release, content, { nowMs: deps.time.now() });
  const { value, ...sources } = await createAnswers(createClusterReader(deps))(reading);
  return {
    apiVersion: 'trireme.dev/v1alpha1',
    kind: 'Explanation',
    ...value,
    ...sources,
    unread: [...unread, ...sources.unread],
  };
}

/** The releases of a namespace, or of all. `depth`: only the metadata of their records, also the records of those that fail, or all with their objects. */
export async function scanReleases(
  deps: ReaderDeps,
  namespace: string | undefined,
  depth: 'metadata' | 'failures' | 'objects',
): Promise<{ readonly value: readonly Finding[] } & Readonly<Record<'unread' | 'unchecked', readonly string[]>>> {
  if (depth !== 'objects') {
    const states = await createAnswers(createClusterReader(deps))(releaseStates(namespace, deps.time.now()));
    const value: Finding[] = [];
    for (const each of states.value)
      value.push(depth === 'failures' && each.state === 'failing' ? await withFailure(deps, each) : each);
    return { ...states, value };
  }
  const value: Explanation[] = [];
  for (const release of await listReleases(deps.transport, { namespace })) value.push(await askRelease(deps, release));
  return {
    value,
    unread: value.flatMap(({ unread }) => unread),
    unchecked: value.flatMap(({ unchecked = [] }) => unchecked),
  };
}

async function withFailure({ transport }: ReaderDeps, finding: Finding): Promise<Finding> {
  const { name, namespace = '' } = finding.object;
  const notes = await getRelease(transport, { name, namespace })
    .then(({ latest }) => readContent(transport, latest))
    .then(failureNotes, (error) => [`its record cannot be read: ${messageOf(error)}`]);
  return withDetails(finding, notes);
}

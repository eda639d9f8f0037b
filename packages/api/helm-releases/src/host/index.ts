/**
 * Reads releases with the permissions of the transport. It runs in a browser too.
 *
 * @example
 * import { listReleases, readContent } from '@trireme/helm-releases/host';
 *
 * for (const { latest } of await listReleases(transport, { namespace: 'shop' })) console.log((await readContent(transport, latest)).chart);
 */
export { getRelease, listReleases, meansReleases } from './list-releases.ts';
export { readContent } from './read-content.ts';

import { isStatus } from '@trireme/api-machinery';
import { CodedError, messageOf } from '@trireme/base';
import { type ApiClient, createApiClient, createDiscovery } from '@trireme/client';
import { builtinKinds } from '@trireme/kinds';
import { type ApiObject, apiVersionOf, isKind, type ResourceRef } from '@trireme/schema';
import { apiservices, customresourcedefinitions, pods } from '@trireme/schema/resources';
import { type ClusterSnapshot, customResourceOf, labelOf, objectsOf, resourceName } from '@trireme/what-if';
import type { SnapshotSource } from '@trireme/what-if/host';

/** Events are history, and the new server makes the reservations of addresses from the Services. */
const needless = ['events', 'ipaddresses', 'componentstatuses'];
const rounds = 10;

/**
 * Reads all objects, with the values of Secrets. Lists have no common moment, and an object without its owner would be collected.
 * So it reads until two rounds find the same objects. `unread` has the kinds with objects that Trireme does not know.
 */
export async function readCluster(source: SnapshotSource): Promise<ClusterSnapshot> {
  let before = new Set<string>();
  for (let round = 1; ; round++) {
    const snapshot = await readOnce(source);
    const now = new Set(snapshot.resources.flatMap(({ objects }) => objects.map(identityOf)));
    const changed = [...now, ...before].find((each) => !now.has(each) || !before.has(each));
    if (changed === undefined) return snapshot;
    if (round === rounds)
      throw new CodedError(
        'no-snapshot',
        `read the cluster: objects keep coming and going, such as ${changed}. Pause their source, and try again`,
      );
    before = now;
  }
}

function identityOf(object: ApiObject): string {
  return `${labelOf(object)} (${object.metadata.uid}${isKind(object, pods) ? ` on ${object.spec.nodeName}` : ''})`;
}

export async function readOnce({ transport, time }: SnapshotSource): Promise<ClusterSnapshot> {
  const client = createApiClient(transport, { time });
  const read = async (refs: readonly ResourceRef<ApiObject>[]) => {
    const found = [];
    for (const ref of refs.filter(
      ({ resource, group }) => !(needless.includes(resource) && /^$|k8s\.io$/.test(group)),
    )) {
      const objects = await list(client, ref);
      if (objects) found.push({ ref, objects });
    }
    return found;
  };
  const stored = builtinKinds.filter(({ verbs, storedAs }) => verbs.includes('list') && !storedAs);
  const builtIn = { takenAtMs: time.now(), resources: await read(stored.map(({ ref }) => ref)), unread: [] };
  const custom = await read(objectsOf(builtIn, customresourcedefinitions).map(customResourceOf));
  const resources = [...builtIn.resources, ...custom];
  const known = new Set(resources.map(({ ref }) => resourceName(ref)));
  // An aggregated server keeps its own objects.
  const foreign = objectsOf(builtIn, apiservices).flatMap(({ spec }) => (spec?.service ? spec.group : []));
  const served = await createDiscovery(client)
    .read()
    .catch((cause: unknown) => {
      const next = 'The old cluster needs Kubernetes 1.30 or newer';
      throw new CodedError('no-snapshot', `list the kinds of the cluster: ${messageOf(cause)}. ${next}`, { cause });
    });
  const others = served.filter(
    ({ ref, verbs }) => verbs.includes('watch') && !known.has(resourceName(ref)) && !foreign.includes(ref.group),
  );
  const unread = (await read(others.map(({ ref }) => ref))).filter(({ objects }) => objects.length > 0);
  return { ...builtIn, resources, unread: unread.map(({ ref }) => ref) };
}

/** Undefined if the server does not have the resource. */
async function list(client: ApiClient, ref: ResourceRef<ApiObject>): Promise<readonly ApiObject[] | undefined> {
  try {
    const { items } = await client.resource(ref).listAll();
    return items.map((item) => ({ ...item, apiVersion: apiVersionOf(ref), kind: ref.kind }));
  } catch (cause) {
    if (isStatus(cause, 'NotFound')) return undefined;
    const next = "Check that the cluster runs, and use an administrator's kubeconfig";
    throw new CodedError('no-snapshot', `list the ${resourceName(ref)}: ${messageOf(cause)}. ${next}`, { cause });
  }
}

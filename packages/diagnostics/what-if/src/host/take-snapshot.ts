import { isStatus } from '@trireme/api-machinery';
import { CodedError, messageOf } from '@trireme/base';
import { type ApiClient, createApiClient } from '@trireme/client';
import type { HttpTransport, Time } from '@trireme/ports';
import { nodeLeaseNamespace } from '@trireme/rules/nodes';
import { type ApiObject, apiVersionOf, type ResourceRef } from '@trireme/schema';
import { customresourcedefinitions, leases, secrets } from '@trireme/schema/resources';
import { type ClusterSnapshot, objectsOf, type ResourceObjects, resourceName } from '../snapshot.ts';
import { customResourceOf, optionalResources, requiredResources } from '../snapshot-resources.ts';

export interface SnapshotSource {
  readonly transport: HttpTransport;
  readonly time: Time;
}

/** Lists the objects of any Kubernetes cluster, one resource after another. Of Secrets it asks for the metadata only. */
export async function takeSnapshot(source: SnapshotSource): Promise<ClusterSnapshot> {
  const client = createApiClient(source.transport, { time: source.time });
  const resources: ResourceObjects[] = [];
  const unread: ResourceRef<ApiObject>[] = [];
  const snapshot = (): ClusterSnapshot => ({ takenAtMs: source.time.now(), resources, unread });
  const read = async (ref: ResourceRef<ApiObject>, mayFail: (error: unknown) => boolean): Promise<void> => {
    try {
      resources.push({ ref, objects: await (ref === secrets ? listSecrets(source) : list(client, ref)) });
    } catch (error) {
      if (!mayFail(error)) throw failure(ref, error);
      // Older servers lack some resources.
      if (!isStatus(error, 'NotFound')) unread.push(ref);
    }
  };
  for (const ref of requiredResources) await read(ref, () => false);
  for (const ref of optionalResources)
    await read(ref, (error) => isStatus(error, 'Forbidden') || isStatus(error, 'NotFound'));
  // A broken operator must not prevent the snapshot.
  for (const ref of objectsOf(snapshot(), customresourcedefinitions).map(customResourceOf)) await read(ref, () => true);
  return snapshot();
}

async function list(client: ApiClient, ref: ResourceRef<ApiObject>): Promise<readonly ApiObject[]> {
  // The Leases of elections would make the controllers of a copy wait.
  const { items } = await client.resource(ref).listAll(ref === leases ? { namespace: nodeLeaseNamespace } : {});
  return items.map((item) => ({ ...item, apiVersion: apiVersionOf(ref), kind: ref.kind }));
}

/** Annotations are dropped, because `kubectl apply` repeats the values there. */
async function listSecrets({ transport, time }: SnapshotSource): Promise<readonly ApiObject[]> {
  const accept = 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1';
  const request: HttpTransport['request'] = (sent) =>
    transport.request({ ...sent, headers: { ...sent.headers, accept } });
  const found = await list(createApiClient({ request }, { time }), secrets);
  return found.map(({ apiVersion, kind, metadata: { annotations: _annotations, ...metadata } }) => ({
    apiVersion,
    kind,
    metadata,
  }));
}

function failure(ref: ResourceRef<ApiObject>, cause: unknown): CodedError {
  const isRefused = isStatus(cause, 'Forbidden') || isStatus(cause, 'Unauthorized');
  const next = isRefused ? 'Use an account that may list them in the whole cluster' : 'Check that the cluster runs';
  return new CodedError(
    'no-snapshot',
    `list the ${resourceName(ref)} of the cluster: ${messageOf(cause).replace(/\.$/, '')}. ${next}`,
    { cause },
  );
}

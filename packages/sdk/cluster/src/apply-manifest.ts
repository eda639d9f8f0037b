import { type Bytes, CodedError, hasCode, type JsonObject } from '@trireme/base';
import { type ApiClient, createDiscovery } from '@trireme/client';
import { builtinKinds } from '@trireme/kinds';
import { readManifest } from '@trireme/manifests';
import { type ApiObject, apiVersionOf, type ResourceRef } from '@trireme/schema';
import { customresourcedefinitions } from '@trireme/schema/resources';

const definitionWait = { pollMs: 50, polls: 200 };

/**
 * Server-side applies every object of a YAML or JSON text in order, including the items of a `kind: List`. An object without a
 * namespace goes to `default`. An object whose definition is new waits until the server serves its kind.
 */
export async function applyManifest(
  client: ApiClient,
  manifest: string | Bytes,
  sleep: (ms: number) => Promise<void>,
): Promise<readonly ApiObject[]> {
  const applied: ApiObject[] = [];
  for (const object of readManifest(manifest)) {
    for (let polls = 0; ; polls++) {
      try {
        applied.push(await applyObject(client, object, { fieldManager: 'cluster-from-code' }));
        break;
      } catch (error) {
        const mayCome = hasCode(error, 'unknown-kind') && polls < definitionWait.polls;
        if (!mayCome || !(await isDefined(client, object))) throw error;
        await sleep(definitionWait.pollMs);
      }
    }
  }
  return applied;
}

async function isDefined(client: ApiClient, { apiVersion, kind }: ApiObject): Promise<boolean> {
  const { items } = await client.resource(customresourcedefinitions).list();
  return items.some(
    ({ spec }) =>
      spec.names.kind === kind &&
      spec.versions.some(({ name, served }) => served && apiVersion === `${spec.group}/${name}`),
  );
}

/** `namespace`: for an object without one. */
export async function applyObject(
  client: ApiClient,
  object: ApiObject,
  { fieldManager, namespace }: { readonly fieldManager: string; readonly namespace?: string | undefined },
): Promise<ApiObject> {
  const { ref, target } = await placeOf(client, object, namespace);
  const patch = { type: 'apply', body: object as unknown as JsonObject } as const;
  return await client.resource(ref).patch(target, patch, { fieldManager, force: true });
}

/** The resource of an object and its place there. Throws 'unknown-kind' if the server has no such kind. */
export async function placeOf(client: ApiClient, object: ApiObject, namespace = 'default') {
  const { apiVersion, kind, metadata } = object;
  const { name } = metadata;
  const isWanted = ({ ref }: { readonly ref: ResourceRef<ApiObject> }): boolean =>
    ref.kind === kind && apiVersionOf(ref) === apiVersion;
  const ref = (builtinKinds.find(isWanted) ?? (await createDiscovery(client).read()).find(isWanted))?.ref;
  if (!ref) throw new CodedError('unknown-kind', `apply ${kind} ${name}: ${apiVersion} has no such kind.`);
  const target = { name, ...(ref.namespaced ? { namespace: metadata.namespace || namespace } : {}) };
  return { ref, target };
}

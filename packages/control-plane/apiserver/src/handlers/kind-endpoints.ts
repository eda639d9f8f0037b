import { statusErrors } from '@trireme/api-machinery';
import { getOwn, remember, toBase64 } from '@trireme/base';
import type { Kind } from '@trireme/kinds';
import { hexHash } from '@trireme/rules/volumes';
import { hasProtobuf } from '@trireme/schema';
import { isSecretKind } from '../request/secret-kind.ts';
import { handleDelete, handleDeleteCollection } from './delete-handlers.ts';
import type { Endpoint } from './endpoint.ts';
import { noteDeprecation } from './note-deprecation.ts';
import { handleGet, handleList, handleWatch } from './read-handlers.ts';
import { writeSecret } from './secret-writes.ts';
import type { Handler, KindDeps, Served } from './served.ts';
import { scaleEndpoint } from './subresources/scale.ts';
import { handleCreate, handlePatch, handleUpdate } from './write-handlers.ts';

const handlers: Readonly<Record<string, Handler>> = {
  get: handleGet,
  list: handleList,
  watch: handleWatch,
  create: handleCreate,
  update: handleUpdate,
  patch: handlePatch,
  delete: handleDelete,
  deletecollection: handleDeleteCollection,
};

const writing = new Set(['create', 'update', 'patch']);
const needsName = new Set(['get', 'update', 'patch', 'delete']);

/** The endpoints of a kind: its objects, /status, /scale, and the subresources that it declares. */
export function kindEndpoints(core: KindDeps, kind: Kind): readonly Endpoint[] {
  const { singular, shortNames, categories } = kind;
  const facts = { singular, shortNames, categories, ...storageFactsOf(kind) };
  const endpoints: Endpoint[] = [{ ...objectEndpoint(core, kind, '', kind.verbs), ...facts }];
  if (kind.hasStatus) endpoints.push(objectEndpoint(core, kind, 'status', ['get', 'patch', 'update']));
  for (const subresource of Object.keys(kind.subresources ?? {})) {
    const verbs = subresource === 'finalize' ? ['update'] : ['get', 'patch', 'update'];
    endpoints.push(objectEndpoint(core, kind, subresource, verbs));
  }
  return kind.scale ? [...endpoints, scaleEndpoint(core, kind, kind.scale)] : endpoints;
}

/** The hash has upstream's scheme, which clients compute too: the first 8 bytes of a SHA-256. */
const storageFactsOf = remember(({ ref, storedAs, storageVersion }: Kind) => {
  const { group, version, kind } = storedAs?.ref ?? ref;
  const hex = hexHash(`${group}/${storageVersion ?? version}/${kind}`);
  const bytes = Uint8Array.from({ length: 8 }, (_, i) => Number.parseInt(hex.slice(2 * i, 2 * i + 2), 16));
  return { storageVersionHash: toBase64(bytes) };
});

function objectEndpoint(core: KindDeps, kind: Kind, subresource: string, verbs: readonly string[]): Endpoint {
  const { group, version, resource, namespaced } = kind.ref;
  const served: Served = { core, kind, subresource };
  return {
    group,
    version,
    resource,
    subresource,
    gvk: { group, version, kind: kind.ref.kind },
    namespaced,
    verbs,
    protobuf: hasProtobuf(core.types, kind.typeId),
    handle(context) {
      const { verb, name } = context.info;
      const handler = verbs.includes(verb) ? getOwn(handlers, verb) : undefined;
      if (!handler || (verb === 'create' && name !== '') || (needsName.has(verb) && name === ''))
        throw statusErrors.methodNotSupported(kind.ref, context.info.verb);
      noteDeprecation(core.metrics, kind, context);
      return isSecretKind(kind) && writing.has(verb) ? writeSecret(handler, served, context) : handler(served, context);
    },
  };
}

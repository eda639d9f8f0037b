import { statusErrors } from '@trireme/api-machinery';
import type { Kind } from '@trireme/kinds';
import type { HttpResponse } from '@trireme/ports';
import type { ApiObject } from '@trireme/schema';
import { attributesOf, demand } from '../authz/authorizer.ts';
import { isDefinitionKind, isReplaceable, kindForUpdate } from '../custom-resources/built-in-definitions.ts';
import { storageRef } from '../registry/stored-form.ts';
import { decodeBody } from '../request/body.ts';
import type { RequestContext } from '../request/context.ts';
import { type WriteOptions, writeOptionsOf } from '../request/write-options.ts';
import { largeObjectBytes } from '../store/stored-object.ts';
import { readPatch } from './patch-object.ts';
import { createPause } from './pause.ts';
import { placeObject } from './place-object.ts';
import { type KindDeps, namespaceOf, required, respondStored, type Served } from './served.ts';
import { writeContextOf } from './write-context.ts';

export async function handleCreate({ core, kind }: Served, context: RequestContext): Promise<HttpResponse> {
  const { namespace } = context.info;
  const options = writeOptionsOf(context);
  const object = placeObject(kind, await readObject(core, kind, context, options), namespace, undefined);
  const write = { ...writeContextOf(context, options), pause: pauseFor(core, kind, context) };
  const replaced = isDefinitionKind(kind)
    ? await replacedDefinition(core, kind, context, object.metadata.name)
    : undefined;
  if (!replaced)
    return respondStored(
      core,
      kind,
      context,
      201,
      await core.registry.create({ kind, namespace, object, context: write }),
    );
  const { name } = replaced.metadata;
  const written = await core.registry.update({
    kind: kindForUpdate(kind, core.feed),
    namespace: '',
    name,
    subresource: '',
    context: write,
    change(current) {
      if (!isReplaceable(core.feed, current)) throw statusErrors.alreadyExists(kind.ref, name);
      return { ...object, metadata: { ...object.metadata, resourceVersion: current.metadata.resourceVersion } };
    },
  });
  return respondStored(core, kind, context, 201, required(written.after));
}

/** The built-in definition that a new one replaces. That needs the permission to update it. */
async function replacedDefinition(
  core: KindDeps,
  kind: Kind,
  { info, user }: RequestContext,
  name: string,
): Promise<ApiObject | undefined> {
  const present = name ? (await core.store.read(kind.ref, '', name))?.object : undefined;
  if (!present || !isReplaceable(core.feed, present)) return undefined;
  return await demand(core.authorizer, { ...attributesOf({ ...info, name }, user), verb: 'update' }).then(
    () => present,
    () => undefined,
  );
}

export async function handleUpdate(
  { core, kind, subresource }: Served,
  context: RequestContext,
): Promise<HttpResponse> {
  const { namespace, name } = context.info;
  const options = writeOptionsOf(context);
  const object = placeObject(kind, await readObject(core, kind, context, options), namespace, name);
  const written = await core.registry.update({
    kind: kindForUpdate(kind, core.feed),
    namespace: namespaceOf(kind, namespace),
    name,
    subresource,
    context: { ...writeContextOf(context, options), pause: pauseFor(core, kind, context) },
    uid: object.metadata.uid,
    change: () => object,
    createMissing: kind.createOnUpdate && subresource === '' ? () => ifMayCreate(core, context, object) : undefined,
  });
  return respondStored(core, kind, context, written.created ? 201 : 200, required(written.after));
}

export async function handlePatch({ core, kind, subresource }: Served, context: RequestContext): Promise<HttpResponse> {
  const { namespace, name } = context.info;
  const pause = pauseFor(core, kind, context);
  const target = { kind, typeId: kind.typeId, types: core.types, subresource, nowMs: context.nowMs, pause };
  const options = writeOptionsOf(context);
  const patch = await readPatch(context, target, options);
  const placed = (object: ApiObject): ApiObject => placeObject(kind, object, namespace, name);
  const { fresh } = patch;
  const created = (object: ApiObject): ApiObject => {
    const { uid } = object.metadata;
    if (!uid) return placed(object);
    const message = `uid mismatch: the provided object specified uid ${uid}, and no existing object was found`;
    throw statusErrors.conflict(kind.ref, name, message);
  };
  const written = await core.registry.update({
    kind: kindForUpdate(kind, core.feed),
    namespace: namespaceOf(kind, namespace),
    name,
    subresource,
    context: { ...writeContextOf(context, options), pause },
    change: async (current) => placed(await patch.change(current)),
    createMissing:
      fresh && subresource === '' ? async () => ifMayCreate(core, context, created(await fresh())) : undefined,
    tracked: patch.isApply,
  });
  return respondStored(core, kind, context, written.created ? 201 : 200, required(written.after));
}

/** An update or an apply that creates the object also needs the permission to create. */
async function ifMayCreate(
  { authorizer }: KindDeps,
  { info, user }: RequestContext,
  object: ApiObject,
): Promise<ApiObject> {
  await demand(authorizer, { ...attributesOf(info, user), verb: 'create' });
  return object;
}

/** A small patch of a large object is long work too. */
function pauseFor(
  { time, store }: KindDeps,
  kind: Kind,
  { request, info }: RequestContext,
): (() => Promise<void>) | undefined {
  const stored =
    info.name === '' ? undefined : store.cached(storageRef(kind), namespaceOf(kind, info.namespace), info.name);
  const isLarge =
    Number(request.headers['content-length']) > largeObjectBytes || (stored?.raw.length ?? 0) > largeObjectBytes;
  return isLarge ? createPause(time) : undefined;
}

async function readObject(
  { types }: KindDeps,
  kind: Kind,
  context: RequestContext,
  { validation }: WriteOptions,
): Promise<ApiObject> {
  const decoded = await decodeBody(context.request, {
    types,
    typeId: kind.typeId,
    gvk: kind.ref,
    validation,
    warnings: context.warnings,
  });
  const object = decoded as unknown as ApiObject;
  context.audit.concerns(object.metadata);
  return object;
}

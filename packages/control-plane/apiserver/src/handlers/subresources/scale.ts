import {
  createTable,
  managersFromScale,
  managersOfScale,
  statusErrors,
  tableRow,
  timeText,
} from '@trireme/api-machinery';
import { cellsAt, type Kind, type ScaleBinding, scaleColumns, validateScale } from '@trireme/kinds';
import type { HttpResponse } from '@trireme/ports';
import { type ApiObject, apiVersionOf } from '@trireme/schema';
import type { Scale } from '@trireme/schema/types/autoscaling/v1';
import type { ObjectMeta } from '@trireme/schema/types/meta/v1';
import { createFieldTracker } from '../../registry/field-tracker.ts';
import { kindOfBody } from '../../registry/kind-of-body.ts';
import { scaleGvk, scaleOf } from '../../registry/scale-of.ts';
import { readForm, storageRef } from '../../registry/stored-form.ts';
import { checkUid } from '../../registry/update-object.ts';
import { decodeBody } from '../../request/body.ts';
import type { RequestContext } from '../../request/context.ts';
import { respondObject } from '../../request/respond.ts';
import { type WriteOptions, writeOptionsOf } from '../../request/write-options.ts';
import type { ServerCore } from '../../server-core.ts';
import type { Endpoint } from '../endpoint.ts';
import { readPatch } from '../patch-object.ts';
import { placeObject } from '../place-object.ts';
import { writeContextOf } from '../write-context.ts';

type ScaleDeps = Pick<ServerCore, 'registry' | 'store' | 'types'>;

/** The subresource `scale`: the replicas of a workload in a form that all autoscalers understand. */
export function scaleEndpoint(core: ScaleDeps, kind: Kind, binding: ScaleBinding<ApiObject>): Endpoint {
  const { group, version, resource, namespaced } = kind.ref;
  const show = ({ output, warnings, nowMs }: RequestContext, object: ApiObject): HttpResponse => {
    const scale = scaleOf(binding, object);
    const { resourceVersion } = object.metadata;
    const shown =
      output.as === 'table'
        ? createTable(scaleColumns.columns, [tableRow(scale, cellsAt(scaleColumns.row(scale), nowMs), 'Metadata')], {
            resourceVersion,
          })
        : scale;
    return respondObject({ output, types: core.types, warnings }, 200, shown);
  };
  return {
    group,
    version,
    resource,
    subresource: 'scale',
    gvk: scaleGvk,
    namespaced,
    verbs: ['get', 'patch', 'update'],
    async handle(context) {
      const { verb, namespace, name } = context.info;
      if (verb === 'get') {
        const stored = await core.store.read(storageRef(kind), namespace, name);
        if (!stored) throw statusErrors.notFound(kind.ref, name);
        return show(context, await readForm(kind, stored));
      }
      const options = writeOptionsOf(context);
      const write = writeContextOf(context, options);
      const change = await readChange(core, kind, context, options, write.fieldManager ?? '');
      const target = { kind, namespace, name, subresource: 'scale', context: write };
      const written = await core.registry.update({
        ...target,
        tracked: true,
        skipsAdmission: 'mutation',
        async change(current) {
          const { managedFields } = current.metadata;
          const old = withManagers(scaleOf(binding, current), managersOfScale(managedFields));
          const sent = placeObject(kind, (await change(old)) as ApiObject, namespace, name);
          checkUid({ kind, name, uid: sent.metadata.uid }, current.metadata.uid);
          const action = {
            ...target,
            operation: 'UPDATE',
            objectKind: scaleGvk,
            object: sent,
            old: old as ApiObject,
          } as const;
          const scale = (await core.registry.mutateAction(action)) as Scale;
          const errors = validateScale(scale);
          if (errors.length > 0) throw statusErrors.invalid({ group: 'autoscaling', kind: 'Scale' }, name, errors);
          const { resourceVersion } = scale.metadata ?? {};
          if (resourceVersion && resourceVersion !== current.metadata.resourceVersion) {
            throw statusErrors.staleObject(kind.ref, name);
          }
          const owners = managersFromScale(managedFields, sent.metadata.managedFields, apiVersionOf(kind.ref));
          return withManagers(binding.withReplicas(current, scale.spec?.replicas ?? 0), owners);
        },
      });
      if (!written.after) throw statusErrors.notFound(kind.ref, name);
      return show(context, await readForm(kind, written.after));
    },
  };
}

function withManagers<T extends { readonly metadata?: ObjectMeta }>(
  object: T,
  managedFields: ObjectMeta['managedFields'] | undefined,
): T {
  const { managedFields: _before, ...metadata } = object.metadata ?? {};
  return { ...object, metadata: managedFields ? { ...metadata, managedFields } : metadata };
}

/** Reads a request as a change of the Scale and of its field managers. */
async function readChange(
  core: ScaleDeps,
  kind: Kind,
  context: RequestContext,
  options: WriteOptions,
  manager: string,
): Promise<(current: Scale) => Scale | Promise<Scale>> {
  // A patch applies to the Scale, not to the workload.
  const asScale = kindOfBody(core.types, kind, scaleGvk);
  const { typeId } = asScale;
  const nowIso = timeText(context.nowMs);
  const tracker = createFieldTracker(core.types);
  const track = (current: Scale, next: Scale): Scale => {
    const [old, object] = [current, next] as unknown as readonly [ApiObject, ApiObject];
    const write = { kind: asScale, object, old, manager, subresource: 'scale', nowIso };
    return tracker.track(write) as unknown as Scale;
  };
  if (context.info.verb === 'update') {
    const { validation } = options;
    const target = { types: core.types, typeId, gvk: scaleGvk, validation, warnings: context.warnings };
    const scale = (await decodeBody(context.request, target)) as unknown as Scale;
    return (current) => track(current, scale);
  }
  const target = { kind: asScale, typeId, types: core.types, subresource: 'scale', nowMs: context.nowMs };
  const patch = await readPatch(context, target, options);
  return async (current) => {
    const next = (await patch.change(current as unknown as ApiObject)) as unknown as Scale;
    return patch.isApply ? next : track(current, next);
  };
}

import { deletedStatus, isStatus } from '@trireme/api-machinery';
import type { HttpResponse } from '@trireme/ports';
import type { RequestContext } from '../request/context.ts';
import { deleteOptionsOf } from '../request/delete-options.ts';
import { headersFor, respondObject } from '../request/respond.ts';
import { writeOptionsOf } from '../request/write-options.ts';
import { requestedPage } from './requested-page.ts';
import { namespaceOf, rendererOf, required, respondStored, type Served } from './served.ts';
import { writeContextOf } from './write-context.ts';

export async function handleDelete({ core, kind }: Served, context: RequestContext): Promise<HttpResponse> {
  const { namespace, name } = context.info;
  const options = await deleteOptionsOf(core.types, context);
  const target = { kind, namespace: namespaceOf(kind, namespace), name };
  const write = writeContextOf(context, { ...writeOptionsOf(context), dryRun: (options.dryRun ?? []).length > 0 });
  const { after, gone } = await core.registry.delete({ ...target, options, context: write });
  const object = required(after);
  if (!gone || kind.returnsDeleted) return respondStored(core, kind, context, 200, object);
  const status = deletedStatus(kind.ref, name, object.object.metadata.uid);
  return respondObject({ output: plain(context), types: core.types, warnings: context.warnings }, 200, status);
}

const deletionsAtOnce = 64;

/** Deletes the objects that a list with the same options returns, so it respects a limit. */
export async function handleDeleteCollection(served: Served, context: RequestContext): Promise<HttpResponse> {
  const { core, kind } = served;
  const options = await deleteOptionsOf(core.types, context);
  const write = writeContextOf(context, { ...writeOptionsOf(context), dryRun: (options.dryRun ?? []).length > 0 });
  const page = await requestedPage(served, context);
  const left = page.items.values();
  const deleteNext = async (): Promise<void> => {
    for (const { object } of left) {
      const target = { kind, namespace: object.metadata.namespace ?? '', name: object.metadata.name ?? '' };
      try {
        await core.registry.delete({ ...target, options, context: write });
      } catch (error) {
        // The object was deleted in the meantime.
        if (!isStatus(error, 'NotFound')) throw error;
      }
    }
  };
  // The store commits deletions that arrive together at once.
  await Promise.all(Array.from({ length: deletionsAtOnce }, deleteNext));
  const shown = { ...context, output: plain(context) };
  const renderer = rendererOf(core, kind, shown);
  await renderer.load(page.items);
  return {
    status: 200,
    headers: headersFor(shown),
    body: renderer.list(page.items, page.meta),
    compressible: true,
  };
}

function plain(context: RequestContext): RequestContext['output'] {
  return { ...context.output, as: 'object' };
}

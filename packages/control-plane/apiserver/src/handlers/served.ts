import { parseIncludeObject, statusErrors } from '@trireme/api-machinery';
import type { Kind } from '@trireme/kinds';
import type { HttpResponse } from '@trireme/ports';
import type { RequestContext } from '../request/context.ts';
import { headersFor } from '../request/respond.ts';
import type { ServerCore } from '../server-core.ts';
import type { StoredObject } from '../store/stored-object.ts';
import { createPause } from './pause.ts';
import { createRenderer, type Renderer } from './render.ts';

/** The parts of the server that the handlers of kinds use. */
export type KindDeps = Pick<
  ServerCore,
  'authorizer' | 'broadcast' | 'feed' | 'kv' | 'metrics' | 'random' | 'registry' | 'store' | 'time' | 'types'
>;

type RenderDeps = Pick<ServerCore, 'time' | 'types'>;

/** The target of a handler: the objects of a kind, or a subresource with the same type. */
export interface Served {
  readonly core: KindDeps;
  readonly kind: Kind;
  readonly subresource: string;
}

export type Handler = (served: Served, context: RequestContext) => Promise<HttpResponse>;

export function namespaceOf(kind: Kind, namespace: string): string {
  return kind.ref.namespaced ? namespace : '';
}

export function required(stored: StoredObject | undefined): StoredObject {
  if (!stored) throw statusErrors.internalError('the write returned no object');
  return stored;
}

export function rendererOf(core: RenderDeps, kind: Kind, context: RequestContext): Renderer {
  const includeObject = parseIncludeObject(context.query.get('includeObject') ?? undefined);
  if (!includeObject)
    throw statusErrors.badRequest(`unrecognized includeObject value: "${context.query.get('includeObject')}"`);
  const { atMs } = context;
  return createRenderer({
    kind,
    types: core.types,
    output: context.output,
    table: { now: () => atMs ?? core.time.now(), includeObject },
    pause: createPause(core.time),
  });
}

export async function respondStored(
  core: RenderDeps,
  kind: Kind,
  context: RequestContext,
  status: number,
  stored: StoredObject,
): Promise<HttpResponse> {
  const renderer = rendererOf(core, kind, context);
  await renderer.load([stored]);
  const shown = { output: context.output, warnings: context.warnings };
  return { status, headers: headersFor(shown), body: renderer.single(stored), compressible: true };
}

import { applyMergePatch, StatusError, statusErrors, timeText } from '@trireme/api-machinery';
import { registryPrefix } from '@trireme/apiserver';
import { fromUtf8, type JsonObject, utf8 } from '@trireme/base';
import { type HttpRequest, type HttpResponse, type KeyValue, type Kv, prefixEnd, readBody } from '@trireme/ports';
import type { ApiObject } from '@trireme/schema';

const objectPrefix = `${registryPrefix}core/`;
const pathPattern = /^\/api\/v1(?:\/namespaces\/([^/]+))?\/(\w+)(?:\/([^/]+))?$/;

function objectOf({ value, modRevision, createRevision }: KeyValue): ApiObject {
  const object = JSON.parse(fromUtf8(value)) as ApiObject;
  const versions = { uid: `u${createRevision}`, resourceVersion: String(modRevision) };
  return { ...object, metadata: { ...object.metadata, ...versions } };
}

export function jsonAnswer(status: number, body: unknown): HttpResponse {
  return { status, headers: { 'content-type': 'application/json' }, body: utf8(JSON.stringify(body)) };
}

/**
 * Stands in for the API server, whose start would cost more than a whole seed. It keeps objects of the core group in the store, with
 * optimistic concurrency, and has no defaults, validation, finalizers or watches.
 */
export async function answerWithObjects(kv: Kv, request: HttpRequest, nowMs: number): Promise<HttpResponse> {
  try {
    return jsonAnswer(200, await perform(kv, request, nowMs));
  } catch (error) {
    if (error instanceof StatusError) return jsonAnswer(error.status.code ?? 500, error.status);
    throw error;
  }
}

async function perform(kv: Kv, { method, path, body }: HttpRequest, nowMs: number): Promise<unknown> {
  const [plainPath = '', query] = path.split('?');
  const [, namespace, resource, named] = pathPattern.exec(plainPath) ?? [];
  if (resource === undefined) throw statusErrors.unknownResource();
  const sent = JSON.parse(fromUtf8((await readBody(body, 1 << 20)) ?? utf8('')) || '{}') as Partial<ApiObject>;
  const name = named ?? sent.metadata?.name ?? '';
  const key = utf8(`${objectPrefix}${resource}/${namespace ? `${namespace}/` : ''}${name}`);
  const ref = { group: '', resource };
  if (method === 'GET' && !named) {
    const { kvs, header } = await kv.range({ key, rangeEnd: prefixEnd(key) });
    const nodeName = /spec\.nodeName=(.*)/.exec(new URLSearchParams(query).get('fieldSelector') ?? '')?.[1];
    const isOnNode = (object: ApiObject): boolean =>
      nodeName === undefined || (object as { spec?: { nodeName?: string } }).spec?.nodeName === nodeName;
    return { metadata: { resourceVersion: String(header.revision) }, items: kvs.map(objectOf).filter(isOnNode) };
  }
  const [found] = (await kv.range({ key })).kvs;
  if (method === 'POST' && found) throw statusErrors.alreadyExists(ref, name);
  if (method !== 'POST' && !found) throw statusErrors.notFound(ref, name);
  const present = found && objectOf(found);
  if (method === 'GET') return present;
  const created = { ...sent, metadata: { ...sent.metadata, creationTimestamp: timeText(nowMs) } };
  const next = present ? applyMergePatch(present as unknown as JsonObject, sent) : created;
  const value = utf8(JSON.stringify(next));
  const expected = Number(sent.metadata?.resourceVersion ?? found?.modRevision ?? 0);
  const { succeeded, header } = await kv.txn({
    compare: [{ key, target: 'mod', result: 'equal', value: expected }],
    success: [
      method === 'DELETE' ? { type: 'delete-range', request: { key } } : { type: 'put', request: { key, value } },
    ],
  });
  if (!succeeded) throw statusErrors.conflict(ref, name, 'the object has been modified');
  if (method === 'DELETE') return present;
  const { revision } = header;
  return objectOf({
    key,
    value,
    modRevision: revision,
    createRevision: found?.createRevision ?? revision,
    version: 1,
    lease: 0n,
  });
}

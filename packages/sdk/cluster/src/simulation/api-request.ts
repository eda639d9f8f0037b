import { parseRequestInfo } from '@trireme/apiserver';
import { fromUtf8, isJsonObject } from '@trireme/base';
import type { HttpRequest } from '@trireme/ports';
import { type ApiObject, builtinTypes, decodeProtobuf, protobufMediaType } from '@trireme/schema';

/** What a request asks of the API. */
export interface ApiRequest {
  readonly verb: string;
  readonly group: string;
  /** '' for paths such as /version. */
  readonly resource: string;
  readonly subresource: string;
  readonly namespace: string;
  readonly name: string;
  /** Without the query. */
  readonly path: string;
  /** 'create configmaps default/settings', 'update tenants/status default/a', 'create jobs default/a-*'. */
  readonly text: string;
  /** An update without a resourceVersion, which replaces any version of the object. */
  readonly isUnguarded: boolean;
}

/** Reads the body too, unless it is a stream. */
export function readRequest(request: HttpRequest): ApiRequest {
  const { path, query } = splitPath(request.path);
  const { verb, group, resource, subresource, namespace, name } = parseRequestInfo(request.method, path, query);
  const metadata = verb === 'create' || verb === 'update' ? objectIn(request)?.metadata : undefined;
  const named = name || metadata?.name || (metadata?.generateName ? `${metadata.generateName}*` : '');
  const target = [resource === 'namespaces' ? '' : namespace, named].filter(Boolean).join('/');
  const text = `${verb} ${resource || path}${subresource && `/${subresource}`} ${target}`.trim();
  const isUnguarded = verb === 'update' && metadata !== undefined && !metadata.resourceVersion;
  return { verb, group, resource, subresource, namespace, name: named, path, text, isUnguarded };
}

export function splitPath(target: string): { readonly path: string; readonly query: URLSearchParams } {
  const [path = '', ...query] = target.split('?');
  return { path, query: new URLSearchParams(query.join('?')) };
}

/** The object in a request or an answer, in JSON or protobuf. Undefined for any other body. */
export function objectIn({ headers, body }: Pick<HttpRequest, 'headers' | 'body'>): ApiObject | undefined {
  if (!(body instanceof Uint8Array)) return undefined;
  try {
    const isProtobuf = headers['content-type']?.startsWith(protobufMediaType);
    const value: unknown = isProtobuf ? decodeProtobuf(builtinTypes, body).value : JSON.parse(fromUtf8(body));
    return isJsonObject(value) && isJsonObject(value.metadata) ? (value as unknown as ApiObject) : undefined;
  } catch {
    // The API server reports what is wrong with the body.
    return undefined;
  }
}

/** Leases and events, which clients write at rest too. */
export function isRoutineRequest({ resource }: ApiRequest): boolean {
  return resource === 'leases' || resource === 'events';
}

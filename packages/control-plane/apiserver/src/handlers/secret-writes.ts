import { StatusError } from '@trireme/api-machinery';
import {
  createSecretHider,
  emptyBytes,
  fromBase64,
  fromUtf8,
  isJsonObject,
  type JsonObject,
  type JsonValue,
} from '@trireme/base';
import type { HttpResponse } from '@trireme/ports';
import type { Secret } from '@trireme/schema/types/core/v1';
import type { Status } from '@trireme/schema/types/meta/v1';
import type { Admission, AdmissionRequest } from '../admission/admission.ts';
import { objectIn, recordBody } from '../audit/recorded-body.ts';
import { contentTypeOf } from '../request/body.ts';
import type { RequestContext } from '../request/context.ts';
import { warningHeader } from '../request/respond.ts';
import { isSecretKind } from '../request/secret-kind.ts';
import type { Handler, Served } from './served.ts';

/** The server's own messages for these name only the object and its fields, and clients match their text. */
const plainReasons: ReadonlySet<string> = new Set(['NotFound', 'AlreadyExists']);

/**
 * Handles a write of a Secret, and hides its values in the error, the warnings and the audit annotations. Decoders,
 * webhooks and policies quote values, and their texts reach the audit log and the logs and events of clients.
 */
export async function writeSecret(handler: Handler, served: Served, context: RequestContext): Promise<HttpResponse> {
  const { request, info, warnings, auditAnnotations } = context;
  const sent = request.body && recordBody(request.body, Number.POSITIVE_INFINITY);
  // The place of *** tells a client whether it has guessed a value. Only a patch can read the stored values anyway.
  const stored =
    info.verb === 'patch' ? served.core.store.cached(served.kind.ref, info.namespace, info.name) : undefined;
  const hide = createSecretHider(() =>
    hiddenValues(
      objectIn(served.core.types, sent?.bytes() ?? emptyBytes, contentTypeOf(request)),
      stored?.object as Secret | undefined,
      [info.namespace, info.name],
    ),
  );
  try {
    const response = await handler(served, sent ? { ...context, request: { ...request, body: sent.body } } : context);
    return { ...response, headers: { ...response.headers, ...warningHeader(warnings.map(hide)) } };
  } catch (error) {
    const shown = errorWith(error, hide);
    for (const [i, text] of warnings.entries()) warnings[i] = hide(text);
    throw shown;
  } finally {
    // The decision of the authorizer is older than the reading of the body.
    for (const [key, text] of auditAnnotations)
      if (!key.startsWith('authorization.')) auditAnnotations.set(key, hide(text));
  }
}

/** Hides the stored values of a Secret in the texts of webhooks and policies, which see them as the old object. */
export function withStoredSecretsHidden(admission: Admission): Admission {
  const guarded = <T>(request: AdmissionRequest, admit: () => Promise<T>): Promise<T> =>
    request.old && isSecretKind(request.kind) ? admitSecret(request, admit) : admit();
  return {
    ...admission,
    mutate: (request) => guarded(request, () => admission.mutate(request)),
    validate: (request, writes) => guarded(request, () => admission.validate(request, writes)),
  };
}

async function admitSecret<T>(request: AdmissionRequest, admit: () => Promise<T>): Promise<T> {
  const { old, namespace, name, warnings, auditAnnotations } = request;
  const hide = createSecretHider(() => hiddenValues(undefined, old as Secret, [namespace, name]));
  const earlier = new Set([...warnings, ...auditAnnotations.values()]);
  try {
    return await admit();
  } catch (error) {
    throw errorWith(error, hide);
  } finally {
    for (const [i, text] of warnings.entries()) if (!earlier.has(text)) warnings[i] = hide(text);
    for (const [key, text] of auditAnnotations) if (!earlier.has(text)) auditAnnotations.set(key, hide(text));
  }
}

function errorWith(error: unknown, hide: (text: string) => string): unknown {
  const mayQuote = error instanceof StatusError && !plainReasons.has(error.code);
  return mayQuote ? new StatusError(statusWith(error.status, hide)) : error;
}

function statusWith({ message = '', details, ...rest }: Status, hide: (text: string) => string): Status {
  const shown = hide(message);
  const causes = details?.causes?.map((cause) => ({
    ...cause,
    ...(cause.message && { message: hide(cause.message) }),
    ...(cause.field && { field: hide(cause.field) }),
  }));
  return { ...rest, message: shown, ...(details && { details: { ...details, ...(causes && { causes }) } }) };
}

/** A value that equals the name of the Secret or one of its keys is no secret, and the message needs that name. */
function hiddenValues(
  body: JsonValue | undefined,
  stored: Secret | undefined,
  names: readonly string[],
): readonly string[] {
  const sent = isJsonObject(body) ? body : {};
  const keys = [sent.data, sent.stringData, stored?.data].flatMap((map) => (isJsonObject(map) ? Object.keys(map) : []));
  const known = new Set([...names, ...keys, isJsonObject(sent.metadata) ? sent.metadata.name : '']);
  const texts = [...(Array.isArray(body) ? body.map(patchedValue) : [withoutTypeAndName(sent)]), stored?.data].flatMap(
    textsIn,
  );
  return texts.flatMap((text) => [text, fromUtf8(fromBase64(text) ?? emptyBytes)]).filter((text) => !known.has(text));
}

/** All other fields count as values, because a misspelled `stringData` is a common mistake. */
function withoutTypeAndName({
  apiVersion: _version,
  kind: _kind,
  type: _type,
  immutable: _flag,
  metadata: _metadata,
  ...rest
}: JsonObject): JsonValue {
  return rest;
}

function patchedValue(operation: JsonValue): JsonValue | undefined {
  if (!isJsonObject(operation) || /^\/(metadata|type|immutable)\b/.test(String(operation.path))) return undefined;
  return operation.value;
}

/** YAML reads `{password:text}` as a key without a value. */
function textsIn(value: JsonValue | undefined): readonly string[] {
  if (value === null || value === undefined || typeof value === 'boolean') return [];
  if (typeof value !== 'object') return [String(value)];
  return Object.entries(value).flatMap(([key, item]) => [...(/[:=](.+)/s.exec(key)?.slice(1) ?? []), ...textsIn(item)]);
}

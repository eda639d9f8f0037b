import type { Kind } from '@trireme/kinds';
import { type ApiObject, apiVersionOf } from '@trireme/schema';
import { scaleGvk, scaleOf } from '../../registry/scale-of.ts';
import { toStored } from '../../registry/stored-form.ts';
import type { AdmissionRequest } from '../admission.ts';

/** An object in the form of an equivalent kind, which has the same stored form. May ask a conversion webhook. */
export async function convertObject(object: ApiObject, from: Kind, to: Kind): Promise<ApiObject> {
  if (from === to) return object;
  const stored = await toStored(from, object);
  const { storedAs } = to;
  if (!storedAs) return { ...stored, apiVersion: apiVersionOf(to.ref) };
  const [converted] = (await storedAs.convert?.([stored])) ?? [storedAs.fromStored(stored)];
  return converted ?? stored;
}

/** The request as validating webhooks and policies see it: a change of `scale` shows Scales instead of the workload. */
export function asSubresource(request: AdmissionRequest): AdmissionRequest {
  const { scale } = request.kind;
  if (request.subresource !== 'scale' || !scale) return request;
  const shown = (object: ApiObject | undefined) => object && (scaleOf(scale, object) as unknown as ApiObject);
  return { ...request, objectKind: scaleGvk, object: shown(request.object), old: shown(request.old) };
}

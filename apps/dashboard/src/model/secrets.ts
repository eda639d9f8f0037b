import type { ApiObject } from '@trireme/schema';
import type { Secret } from '@trireme/schema/types/core/v1';
import { countText } from './format.ts';

export const isSecret = ({ apiVersion, kind }: ApiObject): boolean => apiVersion === 'v1' && kind === 'Secret';

export const mask = '••••••••';
/** kubectl's copy of the manifest, which has the values of a Secret too. */
export const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';

/** With `earlier`, values that differ from those of that version are marked, so that a diff shows them. */
export function withoutSecrets(object: ApiObject, earlier?: Pick<Secret, 'metadata' | 'data'>): ApiObject {
  const masked = (values: object): Record<string, string> =>
    Object.fromEntries(
      Object.entries(values).map(([key, value]) => [
        key,
        earlier && earlier.data?.[key] !== value ? `${mask} (new)` : mask,
      ]),
    );
  if (!isSecret(object)) return object;
  const { data, stringData, metadata } = object as Secret;
  const annotations = metadata.annotations?.[lastApplied] && { ...metadata.annotations, [lastApplied]: mask };
  return {
    ...object,
    metadata: { ...metadata, ...(annotations && { annotations }) },
    ...(data && { data: masked(data) }),
    ...(stringData && { stringData: masked(stringData) }),
  };
}

/** Values that are not UTF-8 stay in base64. */
export function decodeValue(base64: string): string {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(
      Uint8Array.from(atob(base64), (each) => each.charCodeAt(0)),
    );
  } catch {
    return base64;
  }
}

export const sizeText = (base64: string): string =>
  countText(Math.floor((base64.replace(/=+$/, '').length * 3) / 4), 'byte');

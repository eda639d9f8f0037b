import { emptyBytes, fromBase64, fromUtf8 } from '@trireme/base';
import type { Secret } from '@trireme/schema/types/core/v1';

/** The values of a Secret as texts, for `hideSecrets`. */
export function secretValues(secret: Pick<Secret, 'data'> | undefined): readonly string[] {
  return Object.values(secret?.data ?? {}).map((base64) => fromUtf8(fromBase64(base64) ?? emptyBytes));
}

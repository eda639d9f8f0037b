import { fieldErrors, fieldPath } from '@trireme/api-machinery';
import { emptyBytes, fromBase64, fromUtf8, getOwn, isJsonObject } from '@trireme/base';
import { secretContents } from '@trireme/schema';
import type { Secret } from '@trireme/schema/types/core/v1';
import type { Findings } from '../../field-rules.ts';

const accountAnnotation = 'kubernetes.io/service-account.name';

/** The required keys of each type. */
const requiredKeys: Readonly<Record<string, readonly string[]>> = {
  'kubernetes.io/dockercfg': ['.dockercfg'],
  'kubernetes.io/dockerconfigjson': ['.dockerconfigjson'],
  'kubernetes.io/ssh-auth': ['ssh-privatekey'],
  'kubernetes.io/tls': ['tls.crt', 'tls.key'],
};

/** The error of Go's JSON decoder; undefined if the bytes are a JSON object or null. */
function jsonProblem(base64: string): string | undefined {
  const text = fromUtf8(fromBase64(base64) ?? emptyBytes).trimStart();
  if (text === '') return 'unexpected end of JSON input';
  try {
    return isJsonObject(JSON.parse(text) ?? {}) ? undefined : 'json: cannot unmarshal value into a map';
  } catch {
    return `invalid character '${text.charAt(0)}' looking for beginning of value`;
  }
}

/** Checks the keys that the type of a secret requires. */
export function* validateSecretType({ type = '', data = {}, metadata }: Secret): Findings {
  const path = fieldPath('data');
  if (type === 'kubernetes.io/service-account-token' && !metadata.annotations?.[accountAnnotation]) {
    yield fieldErrors.required(fieldPath('metadata', 'annotations').key(accountAnnotation));
  }
  if (type === 'kubernetes.io/basic-auth' && data.username === undefined && data.password === undefined) {
    yield fieldErrors.required(path.key('username'));
    yield fieldErrors.required(path.key('password'));
  }
  for (const key of getOwn(requiredKeys, type) ?? []) {
    const value = data[key];
    const missing = key === 'ssh-privatekey' ? !value : value === undefined;
    if (missing) yield fieldErrors.required(path.key(key));
    const problem = key.startsWith('.docker') && value !== undefined ? jsonProblem(value) : undefined;
    if (problem !== undefined) yield fieldErrors.invalid(path.key(key), secretContents, problem);
  }
}

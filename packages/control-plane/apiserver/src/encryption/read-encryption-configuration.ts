import { aggregateFieldErrors } from '@trireme/api-machinery';
import { getOwn, isJsonObject, type JsonValue } from '@trireme/base';
import type { EncryptionConfiguration } from './encryption-configuration.ts';
import { validateEncryption } from './validate-encryption.ts';

/** The fields of an object, with the form of their values. A list has the form of its items. */
interface Form {
  readonly [field: string]: Form | 'value';
}

const keys: Form = { keys: { name: 'value', secret: 'value' } };
const kms: Form = { apiVersion: 'value', name: 'value', endpoint: 'value', timeout: 'value', cachesize: 'value' };
const knownFields: Form = {
  apiVersion: 'value',
  kind: 'value',
  resources: {
    resources: 'value',
    providers: { aescbc: keys, aesgcm: keys, secretbox: keys, identity: {}, kms },
  },
};

const apiVersion = 'apiserver.config.k8s.io/v1';

/** Checks the content of a configuration file. Throws an error with upstream's text. `file` is its path, for errors. */
export function readEncryptionConfiguration(content: unknown, file: string): EncryptionConfiguration {
  const decoding = (problem: string): Error =>
    new Error(`error while parsing file: error decoding encryption provider configuration file "${file}": ${problem}`);
  if (content === undefined || content === null)
    throw new Error(`error while parsing file: encryption provider configuration file "${file}" is empty`);
  if (!isJsonObject(content)) throw decoding("couldn't get version/kind; json parse error");
  const { kind, apiVersion: version } = content;
  if (!kind) throw decoding("Object 'Kind' is missing");
  if (!version) throw decoding("Object 'apiVersion' is missing");
  if (kind !== 'EncryptionConfiguration' || version !== apiVersion)
    throw decoding(`no kind "${String(kind)}" is registered for version "${String(version)}"`);
  const unknown = unknownFields(content);
  if (unknown.length > 0) throw decoding(`strict decoding error: ${unknown.join(', ')}`);
  const configuration = content as unknown as EncryptionConfiguration;
  const errors = validateEncryption(configuration);
  if (errors.length > 0) throw new Error(`error while parsing file: ${aggregateFieldErrors(errors)}`);
  return configuration;
}

/** Reports fields that EncryptionConfiguration does not have: 'unknown field "resources[0].provider"'. */
function unknownFields(content: JsonValue): readonly string[] {
  return unknownIn(content, knownFields, '');
}

function unknownIn(value: JsonValue | undefined, form: Form | 'value', path: string): readonly string[] {
  if (form === 'value') return [];
  if (Array.isArray(value)) return value.flatMap((item, index) => unknownIn(item, form, `${path}[${index}]`));
  if (!isJsonObject(value)) return [];
  return Object.entries(value).flatMap(([name, inner]) => {
    const place = path === '' ? name : `${path}.${name}`;
    const known = getOwn(form, name);
    return known === undefined ? [`unknown field "${place}"`] : unknownIn(inner, known, place);
  });
}

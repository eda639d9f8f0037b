import { getOwn, isJsonObject, type JsonValue } from '@trireme/base';

/** The fields of an object, with the form of their values. A list has the form of its items. */
interface Form {
  readonly [field: string]: Form | 'value';
}

const keys: Form = { keys: { name: 'value', secret: 'value' } };
const kms: Form = { apiVersion: 'value', name: 'value', endpoint: 'value', timeout: 'value', cachesize: 'value' };
const configuration: Form = {
  apiVersion: 'value',
  kind: 'value',
  resources: {
    resources: 'value',
    providers: { aescbc: keys, aesgcm: keys, secretbox: keys, identity: {}, kms },
  },
};

/** Reports fields that EncryptionConfiguration does not have: 'unknown field "resources[0].provider"'. */
export function unknownFields(content: JsonValue): readonly string[] {
  return unknownIn(content, configuration, '');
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

import { isJsonObject, type JsonObject } from '@trireme/base';

/** kubectl and other tools keep a copy of the applied object in an annotation. */
const copyOfValues = /"(data|stringData)"\s*:/;

/** Replaces the values of two versions of a Secret as `kubectl diff` does: the masks differ where the values do. */
export function maskSecret(
  before: JsonObject | undefined,
  after: JsonObject | undefined,
): [JsonObject | undefined, JsonObject | undefined] {
  return [before && masked(before, after, 'before'), after && masked(after, before, 'after')];
}

function masked(secret: JsonObject, other: JsonObject | undefined, side: string): JsonObject {
  const mask = (values: JsonObject, others: JsonObject, isSecret: (value: unknown) => boolean): JsonObject =>
    Object.fromEntries(
      Object.entries(values).map(([name, value]) => {
        const differs = Object.hasOwn(others, name) && others[name] !== value;
        return [name, isSecret(value) ? (differs ? `*** (${side})` : '***') : value];
      }),
    );
  const metadata = objectAt(secret, 'metadata');
  const annotations = mask(
    objectAt(metadata, 'annotations'),
    objectAt(objectAt(other, 'metadata'), 'annotations'),
    (value) => copyOfValues.test(String(value)),
  );
  return {
    ...secret,
    metadata: { ...metadata, ...(metadata.annotations !== undefined && { annotations }) },
    ...(secret.data !== undefined && { data: mask(objectAt(secret, 'data'), objectAt(other, 'data'), () => true) }),
  };
}

function objectAt(parent: JsonObject | undefined, name: string): JsonObject {
  const value = parent?.[name];
  return isJsonObject(value) ? value : {};
}

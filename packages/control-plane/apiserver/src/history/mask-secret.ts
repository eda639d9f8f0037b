import { isJsonObject, type JsonObject } from '@trireme/base';

const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';

/** Replaces the values of two versions of a Secret as `kubectl diff` does: the masks differ where the values do. */
export function maskSecret(
  before: JsonObject | undefined,
  after: JsonObject | undefined,
): [JsonObject | undefined, JsonObject | undefined] {
  return [before && masked(before, after, 'before'), after && masked(after, before, 'after')];
}

function masked(secret: JsonObject, other: JsonObject | undefined, side: string): JsonObject {
  const mask = (values: JsonObject, others: JsonObject, isSecret: (name: string) => boolean): JsonObject =>
    Object.fromEntries(
      Object.entries(values).map(([name, value]) => {
        const differs = Object.hasOwn(others, name) && others[name] !== value;
        return [name, isSecret(name) ? (differs ? `*** (${side})` : '***') : value];
      }),
    );
  const metadata = objectAt(secret, 'metadata');
  const annotations = mask(
    objectAt(metadata, 'annotations'),
    objectAt(objectAt(other, 'metadata'), 'annotations'),
    (name) => name === lastApplied,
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

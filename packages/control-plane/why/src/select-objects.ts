import { parseFieldSelector, parseLabelSelector } from '@trireme/api-machinery';
import { getOwn, isJsonObject } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';
import type { Selection } from './reads.ts';

/** Answers selections from a list that was read once. A field that a selection requires gets an index. */
export function selectFrom(objects: readonly ApiObject[]): (selection: Selection) => readonly ApiObject[] {
  const indexes = new Map<string, ReadonlyMap<string, readonly ApiObject[]>>();
  const having = (field: string, value: string): readonly ApiObject[] => {
    const index = indexes.get(field) ?? Map.groupBy(objects, (object) => fieldOf(object, field));
    indexes.set(field, index);
    return index.get(value) ?? [];
  };
  return ({ namespace, labelSelector = '', fieldSelector = '' }) => {
    const [labels, fields] = [parseLabelSelector(labelSelector), parseFieldSelector(fieldSelector)];
    const required = fields.requirements.find(({ operator }) => operator === '=');
    const ofNamespace = namespace ? having('metadata.namespace', namespace) : objects;
    return (required ? having(required.field, required.value) : ofNamespace).filter(
      (object) =>
        (!namespace || object.metadata.namespace === namespace) &&
        labels.matches(object.metadata.labels) &&
        fields.matches((field) => fieldOf(object, field)),
    );
  };
}

function fieldOf(object: ApiObject, field: string): string {
  return String(
    field.split('.').reduce<unknown>((part, key) => (isJsonObject(part) ? getOwn(part, key) : undefined), object) ?? '',
  );
}

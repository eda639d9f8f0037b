import type { RevisionContent } from '@trireme/helm-releases';
import type { ApiObject } from '@trireme/schema';
import { changedFields } from './changed-fields.ts';
import { kindOf, labelOf } from './undelete/plan.ts';

/** How two revisions of a release differ: 'image.tag changed', 'service/web added'. Any value may be a password, so it has none. */
export function compareRevisions(
  before: RevisionContent,
  after: RevisionContent,
): { readonly values: readonly string[]; readonly objects: readonly string[] } {
  const verb = (old: unknown, current: unknown): string =>
    old === undefined ? 'added' : current === undefined ? 'removed' : 'changed';
  const byName = (objects: readonly ApiObject[]) =>
    new Map(objects.map((each) => [`${kindOf(each)}/${each.metadata.namespace}/${each.metadata.name}`, each]));
  const [old, current] = [byName(before.objects), byName(after.objects)];
  const values = changedFields({ values: before.values }, { values: after.values }).map((field) => {
    // The path of an item has its name, which is a value.
    const [path, item] = field.path.slice('values.'.length).split('[');
    return `${path} ${item === undefined ? verb(field.before, field.after) : 'changed'}`;
  });
  return {
    values: [...new Set(values)],
    objects: [...new Map([...old, ...current])]
      .filter(([key]) => changedFields(old.get(key) ?? {}, current.get(key) ?? {}).length > 0)
      .map(
        ([key, { kind, metadata }]) =>
          `${labelOf(kind, undefined, metadata.name)} ${verb(old.get(key), current.get(key))}`,
      ),
  };
}

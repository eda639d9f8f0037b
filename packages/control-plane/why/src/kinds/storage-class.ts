import { isDefaultStorageClass } from '@trireme/rules/volumes';
import { storageclasses } from '@trireme/schema/resources';
import type { StorageClass } from '@trireme/schema/types/storage/v1';
import { type Finding, ok, waiting } from '../finding.ts';
import { list, type Reading } from '../reads.ts';
import { listedNames } from '../wording.ts';

export function* explainStorageClass(storageClass: StorageClass): Reading<Finding> {
  const defaults = isDefaultStorageClass(storageClass)
    ? ((yield* list(storageclasses)) ?? []).filter(isDefaultStorageClass)
    : [];
  if (defaults.length > 1) {
    return waiting(
      storageClass,
      'SeveralDefaults',
      `is one of several default classes, of which claims get the newest: ${listedNames(defaults)}`,
      {
        next: 'Remove the annotation storageclass.kubernetes.io/is-default-class from all but one.',
      },
    );
  }
  return ok(storageClass, 'Exists', `has the provisioner ${storageClass.provisioner}`, {
    details: ['not checked: whether the provisioner runs. Ask about a claim of this class'],
  });
}

import {
  type FieldPath,
  fieldErrors,
  fieldImmutableMessage,
  fieldPath,
  qualifiedNameErrors,
  semanticEqual,
} from '@trireme/api-machinery';
import { isRepeatedAt, utf8Length } from '@trireme/base';
import { csinodes } from '@trireme/schema/resources';
import type { CSINode, CSINodeDriver } from '@trireme/schema/types/storage/v1';
import { ageColumn, nameColumn } from '../../cells.ts';
import { defineKind } from '../../define-kind.ts';
import { type Findings, mustFit, mustNotBeNegative } from '../../field-rules.ts';
import { mustBeDriverName } from '../../pod-template/validate-storage-volume.ts';

const maxNodeIdBytes = 256;

function* validate({ spec }: CSINode): Findings {
  const path = fieldPath('spec', 'drivers');
  const names = spec.drivers.map(({ name }) => name);
  for (const [i, driver] of spec.drivers.entries()) {
    yield* validateDriver(driver, path.index(i));
    if (isRepeatedAt(names, i)) yield fieldErrors.duplicate(path.index(i).child('name'), driver.name);
  }
}

function* validateDriver({ name, nodeID, allocatable, topologyKeys = [] }: CSINodeDriver, path: FieldPath): Findings {
  yield* mustBeDriverName(path.child('name'), name);
  if (!nodeID) yield fieldErrors.required(path.child('nodeID'));
  else if (utf8Length(nodeID) > maxNodeIdBytes) {
    yield fieldErrors.invalid(path.child('nodeID'), nodeID, `must be ${maxNodeIdBytes} characters or less`);
  }
  yield* mustNotBeNegative(path.child('allocatable', 'count'), allocatable?.count);
  for (const [i, key] of topologyKeys.entries()) {
    if (!key) yield fieldErrors.required(path);
    if (isRepeatedAt(topologyKeys, i)) yield fieldErrors.duplicate(path, key);
    yield* mustFit(qualifiedNameErrors, path, key);
  }
}

/** A driver that is registered keeps its fields, except for the number of volumes that the node can have. */
function* validateUpdate({ spec }: CSINode, old: CSINode): Findings {
  for (const before of old.spec.drivers) {
    for (const { allocatable: _count, ...driver } of spec.drivers) {
      const { allocatable: _before, ...registered } = before;
      if (driver.name !== before.name || semanticEqual(driver, registered)) continue;
      yield fieldErrors.invalid('spec.drivers', driver, fieldImmutableMessage);
    }
  }
}

export const csiNodeKind = defineKind({
  ref: csinodes,
  unconditionalUpdate: false,
  validate,
  validateUpdate,
  columns: [
    nameColumn,
    {
      name: 'Drivers',
      type: 'integer',
      description: 'The number of CSI drivers on the node.',
      cell: ({ spec }) => spec.drivers.length,
    },
    ageColumn,
  ],
  returnsDeleted: true,
});

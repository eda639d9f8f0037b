import type { ApiObject } from '@trireme/schema';
import type { ReplicaSet } from '@trireme/schema/types/apps/v1';
import type { ReplicationController } from '@trireme/schema/types/core/v1';
import type { Column } from './kind.ts';
import type { Cell, Row, TimedCell } from './row.ts';

export const replicaColumns: readonly ColumnDefinition<ReplicaSet | ReplicationController, unknown>[] = [
  { name: 'Desired', type: 'integer', description: 'Desired pods.', cell: ({ spec }) => spec.replicas ?? 0 },
  { name: 'Current', type: 'integer', description: 'Existing pods.', cell: ({ status }) => status?.replicas ?? 0 },
  { name: 'Ready', type: 'integer', description: 'Ready pods.', cell: ({ status }) => status?.readyReplicas ?? 0 },
];

/** A column of `kubectl get` and the function that fills it. Columns with `wide` are shown only with `-o wide`. */
export interface ColumnDefinition<T extends ApiObject, Facts> {
  readonly name: string;
  readonly description: string;
  readonly type?: Column['type'] | undefined;
  readonly format?: 'name' | undefined;
  readonly wide?: boolean | undefined;
  readonly cell: (object: T, facts: Facts) => Cell | TimedCell;
}

export interface ColumnSet<T extends ApiObject> {
  readonly columns: readonly Column[];
  readonly row: (object: T) => Row;
}

/** Defines the columns of a kind. `facts` runs once for each row; every cell function gets its result. */
export function defineColumns<T extends ApiObject, Facts = undefined>(
  definitions: readonly ColumnDefinition<T, Facts>[],
  facts?: (object: T) => Facts,
): ColumnSet<T> {
  return {
    columns: definitions.map(({ name, type, format, description, wide }) => ({
      name,
      type: type ?? 'string',
      format,
      description,
      priority: wide ? 1 : 0,
    })),
    row(object) {
      const known = facts?.(object) as Facts;
      return definitions.map(({ cell }) => cell(object, known));
    },
  };
}

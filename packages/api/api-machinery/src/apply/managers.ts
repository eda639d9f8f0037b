import { compareText } from '@trireme/base';
import type { ManagedFieldsEntry } from '@trireme/schema/types/meta/v1';
import { equalFieldSets, type FieldSet, isEmptyFieldSet, unionOfAll } from './field-set.ts';
import { formatFieldsV1, parseFieldsV1 } from './fields-v1.ts';

/** The fields that a manager owns through one operation: an entry of managedFields, decoded. */
export interface Managed {
  readonly manager: string;
  readonly operation: 'Apply' | 'Update';
  readonly apiVersion: string;
  /** '' for the object itself. */
  readonly subresource: string;
  readonly time: string | undefined;
  readonly set: FieldSet;
  /** The entry from which this was decoded, if it has not changed since. Saves encoding it again. */
  readonly entry?: ManagedFieldsEntry | undefined;
}

export type Managers = ReadonlyMap<string, Managed>;

export const noManagers: Managers = new Map();

/** Entries with equal ids belong to one manager. An applier has one id for all API versions that it uses. */
export function managerId(managed: Pick<Managed, 'manager' | 'operation' | 'apiVersion' | 'subresource'>): string {
  const { manager, operation, apiVersion, subresource } = managed;
  return JSON.stringify([manager, operation, operation === 'Apply' ? '' : apiVersion, subresource]);
}

function decodeEntry(entry: ManagedFieldsEntry): Managed | undefined {
  const { operation, apiVersion, fieldsType } = entry;
  if ((operation !== 'Apply' && operation !== 'Update') || !apiVersion || fieldsType !== 'FieldsV1') return undefined;
  try {
    return {
      manager: entry.manager ?? '',
      operation,
      apiVersion,
      subresource: entry.subresource ?? '',
      time: entry.time,
      set: parseFieldsV1(entry.fieldsV1 ?? {}),
      entry,
    };
  } catch {
    return undefined;
  }
}

/** The managers of an object; undefined if an entry is invalid. */
export function decodeManagedFields(entries: readonly ManagedFieldsEntry[] | undefined): Managers | undefined {
  const managers = new Map<string, Managed>();
  for (const entry of entries ?? []) {
    const managed = decodeEntry(entry);
    if (!managed) return undefined;
    managers.set(managerId(managed), managed);
  }
  return managers;
}

/** A client drops all managers of an object by writing an empty list, or a list with one empty entry. */
export function isReset(entries: readonly ManagedFieldsEntry[] | undefined): boolean {
  if (!entries || entries.length > 1) return false;
  return entries.every((entry) => Object.values(entry).every((value) => value === undefined));
}

function byOrder(a: Managed, b: Managed): number {
  return (
    compareText(a.operation, b.operation) ||
    compareText(a.time ?? '', b.time ?? '') ||
    compareText(a.manager, b.manager) ||
    compareText(a.apiVersion, b.apiVersion) ||
    compareText(a.subresource, b.subresource)
  );
}

/** Limits the size of managedFields: the oldest updaters beyond this number are merged into one entry. */
const maxUpdateManagers = 10;
const ancientManager = 'ancient-changes';

function capUpdaters(all: readonly Managed[]): readonly Managed[] {
  const updaters = all.filter(({ operation }) => operation === 'Update');
  if (updaters.length <= maxUpdateManagers) return all;
  const oldest = updaters.toSorted(byOrder).slice(0, updaters.length - maxUpdateManagers + 1);
  const merged = [...Map.groupBy(oldest, ({ apiVersion }) => apiVersion)].map(
    ([apiVersion, group]): Managed => ({
      manager: ancientManager,
      operation: 'Update',
      apiVersion,
      subresource: '',
      time: group.at(-1)?.time,
      set: unionOfAll(group.map(({ set }) => set)),
    }),
  );
  const gone = new Set(oldest);
  return [...all.filter((managed) => !gone.has(managed)), ...merged];
}

/** The value of metadata.managedFields; undefined if there are no managers. */
export function encodeManagedFields(managers: Managers): readonly ManagedFieldsEntry[] | undefined {
  const kept = capUpdaters([...managers.values()].filter(({ set }) => !isEmptyFieldSet(set)));
  if (kept.length === 0) return undefined;
  return kept.toSorted(byOrder).map((managed) => managed.entry ?? encodeEntry(managed));
}

function encodeEntry({ manager, operation, apiVersion, subresource, time, set }: Managed): ManagedFieldsEntry {
  return {
    manager,
    operation,
    apiVersion,
    ...(time !== undefined && { time }),
    fieldsType: 'FieldsV1',
    fieldsV1: formatFieldsV1(set),
    ...(subresource !== '' && { subresource }),
  };
}

/** The managers with the sets that `change` returns, without the managers whose set is now empty. */
export function withSets(managers: Managers, change: (id: string, managed: Managed) => FieldSet): Managers {
  const next = new Map<string, Managed>();
  for (const [id, managed] of managers) {
    const set = change(id, managed);
    if (isEmptyFieldSet(set)) continue;
    next.set(id, equalFieldSets(set, managed.set) ? managed : { ...managed, set, entry: undefined });
  }
  return next;
}

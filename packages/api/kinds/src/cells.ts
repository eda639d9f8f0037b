import { ageText, formatLabelSelector } from '@trireme/api-machinery';
import type { ApiObject } from '@trireme/schema';
import type { DaemonSet, Deployment, ReplicaSet } from '@trireme/schema/types/apps/v1';
import type { Job } from '@trireme/schema/types/batch/v1';
import type { PodTemplateSpec } from '@trireme/schema/types/core/v1';
import type { ColumnDefinition } from './define-columns.ts';
import type { TimedCell } from './row.ts';

export function orNone(text: string | undefined): string {
  return text || '<none>';
}

/** The cell of a field that is a pointer in Go and not set. */
export const unsetText = '<unset>';

/** The labels as 'a=1,b=2', sorted by key; '<none>' if there are none. */
export function formatLabels(labels: Readonly<Record<string, string>> | undefined): string {
  const pairs = Object.entries(labels ?? {}).sort(([a], [b]) => (a < b ? -1 : 1));
  return orNone(pairs.map(([key, value]) => `${key}=${value}`).join(','));
}

/** The first items and the number of the others: 'a,b + 3 more...'. */
export function firstFew(items: readonly string[], limit: number): string {
  const shown = items.slice(0, limit).join(',');
  return items.length > limit ? `${shown} + ${items.length - limit} more...` : shown;
}

export const nameColumn: ColumnDefinition<ApiObject, unknown> = {
  name: 'Name',
  format: 'name',
  description: 'The name of the object, unique among its kind in its namespace.',
  cell: (object) => object.metadata.name,
};

/** The time since `timestamp`. */
export function ageCell(timestamp: string | undefined): TimedCell {
  return (nowMs) => ageText(timestamp, nowMs);
}

export const ageColumn: ColumnDefinition<ApiObject, unknown> = {
  name: 'Age',
  description: 'How long ago the object was created.',
  cell: (object) => ageCell(object.metadata.creationTimestamp),
};

/** The second column of kinds without columns of their own. */
export const createdAtColumn: ColumnDefinition<ApiObject, unknown> = {
  name: 'Created At',
  type: 'date',
  description: 'When the object was created, as RFC 3339 in UTC.',
  cell: (object) => object.metadata.creationTimestamp ?? null,
};

/** The names of the containers: 'web,sidecar'. */
export function containerNames(template: PodTemplateSpec | undefined): string {
  return (template?.spec?.containers ?? []).map(({ name }) => name).join(',');
}

/** The images of the containers: 'nginx:1,busybox'. */
export function containerImages(template: PodTemplateSpec | undefined): string {
  return (template?.spec?.containers ?? []).map(({ image }) => image ?? '').join(',');
}

interface Workload extends ApiObject {
  readonly spec: { readonly template?: PodTemplateSpec | undefined };
}

export const containersColumn: ColumnDefinition<Workload, unknown> = {
  name: 'Containers',
  wide: true,
  description: 'The names of the containers in the pod template.',
  cell: ({ spec }) => containerNames(spec.template),
};

export const imagesColumn: ColumnDefinition<Workload, unknown> = {
  name: 'Images',
  wide: true,
  description: 'The images of the containers in the pod template.',
  cell: ({ spec }) => containerImages(spec.template),
};

export const selectorColumn: ColumnDefinition<DaemonSet | Deployment | Job | ReplicaSet, unknown> = {
  name: 'Selector',
  wide: true,
  description: 'The label selector of the pods.',
  cell: ({ spec }) => formatLabelSelector(spec.selector),
};

import { changedFields } from '@trireme/history-client/changed-fields';
import type { Author, Change } from '@trireme/history-client/wire';
import { kindKey } from './kinds.ts';
import type { Target } from './route.ts';

type Place = Pick<Change, 'group' | 'resource' | 'namespace' | 'name'>;

export const targetOfChange = ({ group, resource, namespace, name }: Place): Target => ({
  kind: kindKey(group, resource),
  namespace,
  name,
});

/** The short name of a user: 'deployment-controller' for its service account. */
export const authorText = (author: Author | undefined): string =>
  author?.user.replace(/^system:(serviceaccount:[^:]+:|node:)?/, '') ?? 'unknown';

const derived = ['endpoints', 'endpointslices', 'controllerrevisions', 'ipaddresses'];

/** Objects that follow from others, and those that every cluster or namespace starts with. */
export const isNoise = ({ resource, name, type, author }: Change): boolean =>
  derived.includes(resource) ||
  name === 'kube-root-ca.crt' ||
  (resource === 'serviceaccounts' && name === 'default') ||
  (type === 'created' && author?.user === 'system:apiserver') ||
  (resource === 'clusterroles' && author?.user.endsWith(':clusterrole-aggregation-controller') === true);

export interface FieldSummary {
  /** The end of the field's path: 'limits.memory'. */
  readonly name: string;
  readonly before: string | undefined;
  readonly after: string | undefined;
}

function shortText(value: unknown): string | undefined {
  if (value === undefined) return undefined;
  const text = typeof value === 'object' ? '…' : String(value);
  return text.length > 48 || text.includes('\n') ? '…' : text;
}

/** The changed fields, short enough for a line each. Of an image, only the tag is shown if the rest is the same. */
export function summaryOf({ before, after, part }: Pick<Change, 'before' | 'after' | 'part'>): readonly FieldSummary[] {
  if (!before || !after) return [];
  return changedFields(before, after, { hasStatus: part === 'status' }).map((field) => {
    const name = field.path
      .replace(/^spec\.(template\.(spec\.)?)?/, '')
      .replace(/^containers\[[^\]]*\]\.(resources\.)?/, '')
      .replace(/^(metadata|data)\./, '')
      .replace(/\.value$/, '');
    const [old, current] = [field.before, field.after].map((value) => /^(.*):([^:/]+)$/.exec(String(value)));
    if (name === 'image' && old && old[1] === current?.[1])
      return { name, before: shortText(old[2]), after: shortText(current?.[2]) };
    return { name, before: shortText(field.before), after: shortText(field.after) };
  });
}

export function verbOf({ type, mark, part }: Pick<Change, 'type' | 'mark' | 'part'>): string {
  if (type !== 'updated') return type === 'created' ? 'Created' : 'Deleted';
  if (mark) return mark === 'rollout' ? 'Rolled out' : 'Failed';
  return part === 'status' ? 'Status changed' : 'Changed';
}

export const toneOf = ({ type, mark, part }: Pick<Change, 'type' | 'mark' | 'part'>): string =>
  mark ?? (type === 'updated' && part === 'status' ? 'status-only' : type);

import { builtinKinds } from '@trireme/kinds';
import type { ApiObject } from '@trireme/schema';
import { type ClusterState, groupKindOf } from '../cluster-state.ts';
import { describeObject } from '../describe-change.ts';
import { conflictAnnotation } from '../faults/fault-effects.ts';
import type { Violation } from '../journal.ts';
import type { RequestLog } from '../request-log.ts';
import { fieldsOf } from './fields.ts';

/** The objects of a cluster at rest, in a form that two runs can have in common. */
export interface Result {
  /** By `identityOf`. */
  readonly objects: ReadonlyMap<string, readonly ApiObject[]>;
  /** The identities of the objects that the operator or the scenario has changed. Only these are compared. */
  readonly written: ReadonlySet<string>;
  /** Generated names, each with the text that stands for it. */
  readonly generated: ReadonlyMap<string, string>;
}

/** One way in which two results differ. */
export interface ResultDifference {
  /** 'ConfigMap default/a data.password', or only the object if its number differs. */
  readonly key: string;
  readonly violation: Violation;
}

/** Fields that depend on the order and number of writes, or that the cluster chooses. */
const incidental = [
  /^metadata\.(name|uid|resourceVersion|generation|managedFields)\b/,
  /\.observedGeneration$/,
  /^metadata\.annotations\.deployment\.kubernetes\.io\/revision$/,
  /^spec\.(clusterIPs?|nodeName|volumeName)\b|\.nodePort$/,
];
const uid = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g;
const time = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?/g;
const builtin = new Set(builtinKinds.map(({ ref }) => groupKindOf(ref)));
const maxValueLength = 80;

export function resultOf(state: Pick<ClusterState, 'all'>, { changes }: RequestLog): Result {
  const generated = changes.flatMap(({ object: { metadata } }) =>
    metadata.generateName ? [[metadata.name, `${metadata.generateName}*`] as const] : [],
  );
  return {
    objects: Map.groupBy(state.all(), identityOf),
    written: new Set(changes.filter((change) => change.request()).map(({ object }) => identityOf(object))),
    generated: new Map(generated),
  };
}

/** 'Job default/backup-*' for all objects with that generated name. */
export function identityOf(object: ApiObject): string {
  const { name, generateName } = object.metadata;
  return describeObject({
    ...object,
    metadata: { ...object.metadata, name: generateName ? `${generateName}*` : name },
  });
}

/** Differences in the number of objects come first. `varying` has the keys of differences between two runs without faults. */
export function compareResults(
  expected: Result,
  actual: Result,
  varying: ReadonlySet<string> = new Set(),
): readonly ResultDifference[] {
  const counts: ResultDifference[] = [];
  const values: ResultDifference[] = [];
  for (const object of new Set([...expected.written, ...actual.written])) {
    if (varying.has(object)) continue;
    const difference = (key: string, what: string) => ({ key, violation: { checker: 'same-result', what, object } });
    const [wanted, found] = [comparable(expected, object), comparable(actual, object)];
    if (wanted.length !== found.length) {
      counts.push(difference(object, describeCount(object, wanted.length, found.length)));
      continue;
    }
    for (const path of new Set([...wanted, ...found].flatMap((fields) => [...fields.keys()]))) {
      const [before, now] = [valuesAt(wanted, path), valuesAt(found, path)];
      if (before === now || varying.has(`${object} ${path}`)) continue;
      const what = `${path} of ${object} is ${shorten(now)}, but ${shorten(before)} without faults`;
      values.push(difference(`${object} ${path}`, what));
    }
  }
  return [...counts, ...values];
}

function comparable({ objects, generated }: Result, identity: string): readonly ReadonlyMap<string, string>[] {
  const general = (text: string): string =>
    text
      .replace(uid, '<uid>')
      .replace(time, '<time>')
      .replace(/[a-z\d][a-z\d-]*/g, (word) => generated.get(word) ?? word);
  return (objects.get(identity) ?? []).map((object) => {
    // The cluster writes the status of its own kinds, at its own pace.
    const fields = fieldsOf(builtin.has(groupKindOf(object)) ? { ...object, status: undefined } : object);
    const kept = [...fields].filter(
      ([path]) => !path.endsWith(conflictAnnotation) && !incidental.some((pattern) => pattern.test(path)),
    );
    return new Map(kept.map(([path, value]) => [general(path), general(value)]));
  });
}

function valuesAt(objects: readonly ReadonlyMap<string, string>[], path: string): string {
  return objects
    .map((fields) => fields.get(path) ?? 'not set')
    .sort()
    .join(' and ');
}

function describeCount(object: string, wanted: number, found: number): string {
  if (found === 0) return `${object} is missing, but exists without faults`;
  if (wanted === 0) return `${object} exists, but does not without faults`;
  return `there are ${found} of ${object}, but ${wanted} without faults`;
}

function shorten(text: string): string {
  return text.length > maxValueLength ? `${text.slice(0, maxValueLength)}...` : text;
}

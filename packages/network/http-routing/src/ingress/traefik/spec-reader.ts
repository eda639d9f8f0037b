import { objectKey } from '@trireme/api-machinery';
import { getOwn, isJsonObject, type JsonValue } from '@trireme/base';
import { type Format, onOrOff } from '../annotation-reader.ts';
import type { TraefikObject } from './kinds.ts';

/** Takes the causes of problems. A rejection closes the Ingress. */
export interface Reports {
  reject(cause: string): void;
  ignore(cause: string): void;
}

/**
 * Reads the fields of an object of Traefik. Null and '' count as absent. Reports quote no value, because the author of an Ingress
 * may lack the right to read the object.
 */
export interface SpecReader {
  readonly names: readonly string[];
  /** Rejects a malformed value. */
  read<T>(name: string, format: Format<T>): T | undefined;
  /** Also rejects an absent value. */
  need<T>(name: string, format: Format<T>): T | undefined;
  isOn(name: string): boolean;
  /** With 'ignore', a malformed item is left out. */
  list<T>(name: string, format: Format<T>, ifMalformed?: keyof Reports): readonly T[];
  child(name: string): SpecReader;
  children(name: string): readonly SpecReader[];
  /** `cause` completes the name of the field. */
  reject(name: string, cause: string): undefined;
  /** Reports those of the fields that are set. */
  ignore(...names: readonly string[]): void;
  /** For fields whose values make no difference here. */
  skip(...names: readonly string[]): void;
}

/** Rejects each field that `use` leaves unread, because it may be a protection. */
export function readSpec<T>(object: TraefikObject, reports: Reports, use: (spec: SpecReader) => T): T {
  const unread = new Set<string>();
  const report = (type: keyof Reports, path: string, cause: string): undefined =>
    void reports[type](`${JSON.stringify(path)} of ${object.kind} "${objectKey(object)}" ${cause}`);
  const result = use(createReader(object.spec, 'spec', { unread, report }));
  for (const path of unread) report('reject', path, 'is not supported');
  return result;
}

interface Reading {
  /** The paths of fields. */
  readonly unread: Set<string>;
  report(type: keyof Reports, path: string, cause: string): undefined;
}

const isSet = (value: JsonValue | undefined): boolean => (Array.isArray(value) ? value.length > 0 : Boolean(value));

function createReader(value: JsonValue | undefined, path: string, reading: Reading): SpecReader {
  const { unread, report } = reading;
  const fields = isJsonObject(value) ? value : {};
  if (value !== undefined && value !== fields) report('reject', path, 'is not an object');
  const at = (name: string): string => `${path}.${name}`;
  for (const [name, each] of Object.entries(fields)) if (isSet(each)) unread.add(at(name));
  const take = (name: string): JsonValue | undefined => {
    unread.delete(at(name));
    const found = getOwn(fields, name);
    return found === null || found === '' ? undefined : found;
  };
  const items = (name: string): readonly JsonValue[] => {
    const found = take(name) ?? [];
    return Array.isArray(found) ? found : [found];
  };
  const parse = <T>(found: JsonValue, name: string, format: Format<T>, type: keyof Reports): T | undefined =>
    (typeof found === 'object' ? undefined : format.parse(String(found).trim())) ??
    report(type, at(name), `is not ${format.expected}`);
  const reader: SpecReader = {
    names: Object.keys(fields),
    read(name, format) {
      const found = take(name);
      return found === undefined ? undefined : parse(found, name, format, 'reject');
    },
    need: (name, format) => (take(name) === undefined ? reader.reject(name, 'is missing') : reader.read(name, format)),
    isOn: (name) => reader.read(name, onOrOff) === true,
    list: (name, format, type = 'reject') =>
      items(name).flatMap((each, index) => parse(each, `${name}[${index}]`, format, type) ?? []),
    child: (name) => createReader(take(name), at(name), reading),
    children: (name) => items(name).map((each, index) => createReader(each, `${at(name)}[${index}]`, reading)),
    reject(name, cause) {
      take(name);
      return report('reject', at(name), cause);
    },
    ignore(...names) {
      for (const name of names) if (isSet(take(name))) report('ignore', at(name), 'has no effect');
    },
    skip: (...names) => names.forEach(take),
  };
  return reader;
}

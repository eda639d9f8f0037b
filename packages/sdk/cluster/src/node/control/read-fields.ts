import { statusErrors } from '@trireme/api-machinery';
import type { JsonObject } from '@trireme/base';

/** A field of a request to the control endpoint. */
export interface Field<T> {
  /** Completes 'must be ...'. */
  readonly expected: string;
  accepts(value: unknown): value is T;
}

export type Fields = Readonly<Record<string, Field<unknown>>>;
export type Values<F extends Fields> = { readonly [Name in keyof F]: F[Name] extends Field<infer T> ? T : never };

function field<T>(expected: string, accepts: (value: unknown) => boolean): Field<T> {
  return { expected, accepts: (value): value is T => accepts(value) };
}

export const text = field<string>('a text that is not empty', (value) => typeof value === 'string' && value !== '');

export function numberIn(least: number, most: number): Field<number> {
  const accepts = (value: unknown): boolean => typeof value === 'number' && value >= least && value <= most;
  return field(`a number from ${least} to ${most}`, accepts);
}

export function integerIn(least: number, most: number): Field<number> {
  const { accepts } = numberIn(least, most);
  return field(`a whole number from ${least} to ${most}`, (value) => Number.isInteger(value) && accepts(value));
}

export function oneOf<const T extends string>(names: readonly T[]): Field<T> {
  return field(`one of ${names.join(', ')}`, (value) => names.includes(value as T));
}

export function listOf<T>({ expected, accepts }: Field<T>): Field<readonly T[]> {
  return field(`a list, each item ${expected}`, (value) => Array.isArray(value) && value.every(accepts));
}

export function optional<T>({ expected, accepts }: Field<T>): Field<T | undefined> {
  return field(expected, (value) => value === undefined || accepts(value));
}

/** Throws 400 for an unknown, missing or wrong field. Null counts as absent, as clients in many languages write it so. */
export function readFields<F extends Fields>(fields: F, body: JsonObject): Values<F> {
  const names = Object.keys(fields);
  const unknown = Object.keys(body).find((name) => !names.includes(name));
  if (unknown !== undefined)
    throw statusErrors.badRequest(`there is no field "${unknown}". The fields are ${names.join(', ')}.`);
  const values = Object.entries(fields).map(([name, { expected, accepts }]) => {
    const value = body[name] ?? undefined;
    if (accepts(value)) return [name, value];
    const given = value === undefined ? 'is missing' : `is ${JSON.stringify(value)}`;
    throw statusErrors.badRequest(`"${name}" ${given}, but must be ${expected}.`);
  });
  return Object.fromEntries(values) as Values<F>;
}

import { isJsonObject, type JsonValue } from '@trireme/base';

/** Texts that have turned into an address, a path, a second line or a crash in some program. Addresses are those for examples. */
export const oddTexts: readonly string[] = [
  ...[
    '',
    ' ',
    '.',
    '..',
    '/',
    '//',
    './a//b/',
    './..data',
    '../../../../../../../etc/a',
    '/etc/a',
    '/%2e%2e/%2f',
    '%',
    '\\',
  ],
  ...[
    '//192.0.2.1:81/a',
    'http://192.0.2.1/a',
    '@192.0.2.1#',
    '?a#b',
    '-o',
    'a,b=c d',
    '$(EMPTY)',
    '$(UNSET)',
    '$(UP)/a',
    '/$1$&',
  ],
  // The low bytes of U+010D and U+010A are CR and LF.
  ...['a\0b', 'a\nb: c', 'a\r\n\r\nb', 'a\u010d\u010ab', 'caf\xe9', 'a\udce9', '\ud800', '\ufeffa'],
  ...['constructor', '__proto__', 'a'.repeat(5000)],
];

export type TextPlace = readonly (string | number)[];

/** The places of all strings in a value. */
export function textPlaces(value: JsonValue, at: TextPlace = []): readonly TextPlace[] {
  if (typeof value === 'string') return [at];
  if (Array.isArray(value)) return value.flatMap((item, index) => textPlaces(item, [...at, index]));
  return isJsonObject(value)
    ? Object.entries(value).flatMap(([key, item]) => textPlaces(item ?? null, [...at, key]))
    : [];
}

/** A copy in which `change` has replaced the string at a place. */
export function withTextAt<T>(value: T, [step, ...rest]: TextPlace, change: (text: string) => string): T {
  if (step === undefined) return change(value as string) as T;
  if (Array.isArray(value)) return value.with(step as number, withTextAt(value[step as number], rest, change)) as T;
  return { ...value, [step]: withTextAt(value[step as keyof T], rest, change) };
}

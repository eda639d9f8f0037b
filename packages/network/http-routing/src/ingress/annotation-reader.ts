import { isCidr, parseIp } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';
import { secrets } from '@trireme/schema/resources';
import type { Secret } from '@trireme/schema/types/core/v1';
import { parseSwitch, type UnmetAnnotation } from '../annotation-table.ts';
import { expectedPattern, isPattern } from '../route-patterns.ts';
import type { RoutingView } from '../routing-source.ts';
import { unknownVariable } from '../variables.ts';

/** A form of values. `parse` returns undefined for a text of another form. */
export interface Format<T> {
  /** Completes "... is not". */
  readonly expected: string;
  parse(text: string): T | undefined;
}

/** Reads the annotations of one controller, by their names after the prefix. An empty value counts as absent. */
export interface AnnotationReader {
  readonly object: ApiObject;
  readonly view: RoutingView;
  /** The keys that were read. All others are left to `unmetAnnotations`. */
  readonly followed: string[];
  readonly unmet: UnmetAnnotation[];
  /** The value, without counting the annotation as followed. */
  peek(name: string): string | undefined;
  /** Undefined if the annotation is absent or malformed. The latter is reported. */
  read<T>(name: string, format: Format<T>): T | undefined;
  /** The well-formed items of a list with commas. Only for lists that grant something, so that a lost item exposes nothing. */
  items<T>(name: string, format: Format<T>): readonly T[] | undefined;
  /** The Secret that the annotation names. One that is missing or in another namespace is reported. */
  secret(name: string): Secret | undefined;
  /** Reports an annotation that cannot be followed. */
  reject(name: string, cause: string): undefined;
  /** Reports an annotation that has no effect, and whose absence exposes nothing. */
  ignore(name: string, cause: string): void;
  /** A reader whose reports close the Ingress. `asksFor` completes "... asks for". */
  guarding(asksFor: string, scope?: 'host'): AnnotationReader;
}

export function createAnnotationReader(object: ApiObject, view: RoutingView, prefix: string): AnnotationReader {
  const { annotations = {}, namespace = '' } = object.metadata;
  const followed: string[] = [];
  const unmet: UnmetAnnotation[] = [];
  const peek = (name: string): string | undefined => annotations[prefix + name]?.trim() || undefined;
  const readerFor = (asksFor?: string, scope?: 'host'): AnnotationReader => {
    const reject = (name: string, cause: string): undefined => {
      const key = prefix + name;
      followed.push(key);
      const coversHost = scope === 'host';
      unmet.push(asksFor ? { key, type: 'guard', asksFor, coversHost, cause } : { key, type: 'ignored', cause });
    };
    const read = <T>(name: string, { expected, parse }: Format<T>): T | undefined => {
      const value = peek(name);
      if (value === undefined) return undefined;
      followed.push(prefix + name);
      return parse(value) ?? reject(name, `${JSON.stringify(value)} is not ${expected}`);
    };
    const secret = (name: string): Secret | undefined => {
      const reference = read(name, matching(/^([a-z\d-]+\/)?[a-z\d.-]+$/, 'the name of a Secret'));
      if (reference === undefined) return undefined;
      const own = reference.slice(reference.indexOf('/') + 1);
      if (reference !== own && reference !== `${namespace}/${own}`)
        return reject(name, `secret "${reference}" is not in the namespace of the Ingress`);
      return view.get(secrets, own, namespace) ?? reject(name, `secret "${namespace}/${own}" was not found`);
    };
    const ignore = (name: string, cause: string): void => {
      if (peek(name) !== undefined) readerFor().reject(name, cause);
    };
    const items = <T>(name: string, format: Format<T>): readonly T[] | undefined => {
      const texts = splitList(peek(name) ?? '');
      const malformed = texts.find((each) => format.parse(each) === undefined);
      const sound = texts.flatMap((each) => format.parse(each) ?? []);
      if (malformed === undefined || sound.length === 0) return read(name, listOf(format));
      ignore(name, `items such as ${JSON.stringify(malformed)} are left out: each must be ${format.expected}`);
      return sound;
    };
    return { object, view, followed, unmet, peek, read, items, secret, reject, ignore, guarding: readerFor };
  };
  return readerFor();
}

export function matching(pattern: RegExp, expected: string): Format<string> {
  return { expected, parse: (text) => (pattern.test(text) ? text : undefined) };
}

/** Case does not matter. */
export function oneOf<const T extends string>(...choices: readonly T[]): Format<T> {
  return {
    expected: choices.join(' or '),
    parse: (text) => choices.find((each) => each.toLowerCase() === text.toLowerCase()),
  };
}

const splitList = (text: string): readonly string[] => text.split(',').flatMap((each) => each.trim() || []);

/** At least one item, with commas between items. */
export function listOf<T>({ expected, parse }: Format<T>): Format<readonly T[]> {
  return {
    expected: `a list with commas, in which each item is ${expected}`,
    parse(text) {
      const texts = splitList(text);
      const items = texts.flatMap((each) => parse(each) ?? []);
      return items.length > 0 && items.length === texts.length ? items : undefined;
    },
  };
}

export const onOrOff: Format<boolean> = { expected: 'true or false', parse: parseSwitch };
export const headerText = matching(/^[ -~]+$/, 'one line of ASCII');
export const token = matching(/^[\w!#$%&'*+.^`|~-]+$/, 'a name without spaces');

export const expression: Format<string> = {
  expected: expectedPattern,
  parse: (text) => (isPattern(text) ? text : undefined),
};

export const wholeNumber: Format<number> = {
  expected: 'a whole number',
  parse: (text) => (/^\d{1,12}$/.test(text) ? Number(text) : undefined),
};

export const addressRange: Format<string> = {
  expected: 'an address or a CIDR',
  parse(text) {
    const address = parseIp(text);
    if (address) return `${text}/${address.bits}`;
    return isCidr(text) ? text : undefined;
  },
};

export const anyText: Format<string> = { expected: 'a text', parse: (text) => text };
export const oneLine = matching(/^\P{Cc}+$/u, 'one line');
export const objectName = matching(/^[a-z\d][a-z\d.-]*$/, 'the name of an object');
export const hostName = matching(/^[\w.-]+$/, 'a host name');
export const hostWithPort = matching(/^[\w.-]+(:\d+)?$/, 'a host name');
export const origin = matching(
  /^(\*|[a-z][a-z\d+.-]*:\/\/(\*\.)?[\w.-]+(:\d+)?)$/i,
  '* or an origin such as https://example.com',
);

function withKnownVariables({ expected, parse }: Format<string>): Format<string> {
  return {
    expected: `${expected}, with only those variables that Trireme replaces`,
    parse: (text) => (unknownVariable(text) ? undefined : parse(text)),
  };
}

export const urlWithVariables = withKnownVariables(matching(/^(https?:\/\/|\/|\$)[!-~]*$/, 'a URL or a path in ASCII'));
export const pathWithVariables = withKnownVariables(matching(/^\/[!-~]+$/, 'a path below /'));
export const headerWithVariables = withKnownVariables(headerText);
export const hostWithVariables = withKnownVariables({
  expected: hostWithPort.expected,
  parse: (text) => hostWithPort.parse(text.replaceAll(/\$(\{\w+\}|\w+)/g, '0')) && text,
});

/** These headers frame or address a request, so only the data path sets them. `name` is in lower case. */
export const isReservedHeader = (name: string): boolean =>
  /^(host|connection|content-length|transfer-encoding|te|upgrade|keep-alive|expect)$/.test(name);

import { getOwn } from '@trireme/base';
import { type CelType, celTypes } from '../types/cel-type.ts';
import type { Value } from '../values/value.ts';

export interface Overload {
  /** The function: 'size', or the operator `_+_`. */
  readonly name: string;
  /** Upstream's identifier. Costs depend on it. */
  readonly id: string;
  readonly isMethod: boolean;
  /** The target of a method comes first. */
  readonly args: readonly CelType[];
  readonly result: CelType;
  readonly call: Implementation;
}

/** Gets values of the declared types; `never` lets an implementation declare them. A failure is a value too. */
export type Implementation = (...args: never[]) => Value;

/** `fn('size', 'size_list', '(list(A)): int', ...)`. Capital letters are type parameters. */
export function fn(name: string, id: string, signature: string, call: Implementation): Overload {
  return { name, id, isMethod: false, ...parseSignature(signature), call };
}

/** The first type of the signature is that of the target: `method('trim', 'string_trim', '(string): string', ...)`. */
export function method(name: string, id: string, signature: string, call: Implementation): Overload {
  return { ...fn(name, id, signature, call), isMethod: true };
}

/** Types of Kubernetes' functions by their short names in signatures. */
const namedTypes: Readonly<Record<string, CelType>> = {
  IP: celTypes.opaque('net.IP'),
  CIDR: celTypes.opaque('net.CIDR'),
  URL: celTypes.object('kubernetes.URL'),
  Quantity: celTypes.object('kubernetes.Quantity'),
  Semver: celTypes.object('kubernetes.Semver'),
  NamedFormat: celTypes.object('kubernetes.NamedFormat'),
  Authorizer: celTypes.object('kubernetes.authorization.Authorizer'),
  PathCheck: celTypes.object('kubernetes.authorization.PathCheck'),
  GroupCheck: celTypes.object('kubernetes.authorization.GroupCheck'),
  ResourceCheck: celTypes.object('kubernetes.authorization.ResourceCheck'),
  Decision: celTypes.object('kubernetes.authorization.Decision'),
};

function parseSignature(signature: string): Pick<Overload, 'args' | 'result'> {
  const end = signature.lastIndexOf('): ');
  const [result] = parseTypes(signature.slice(end + 3)) as readonly [CelType];
  return { args: parseTypes(signature.slice(1, end)), result };
}

/** Reads types that are separated by commas, such as 'int, map(string, list(A))'. */
function parseTypes(text: string): readonly CelType[] {
  const tokens = text.match(/\w+|[()]/g) ?? [];
  const parse = (): readonly CelType[] => {
    const types: CelType[] = [];
    while (tokens.length > 0 && tokens[0] !== ')') {
      const name = tokens.shift() as string;
      if (tokens[0] !== '(') {
        types.push(getOwn(namedTypes, name) ?? (getOwn(celTypes, name) as CelType | undefined) ?? celTypes.param(name));
        continue;
      }
      tokens.shift();
      const [first, second] = parse() as readonly [CelType, CelType];
      tokens.shift();
      types.push((getOwn(celTypes, name) as (first: CelType, second?: CelType) => CelType)(first, second));
    }
    return types;
  };
  return parse();
}

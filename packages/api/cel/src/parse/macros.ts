import { type Expr, exceeds, type Fold } from './expr.ts';

/** No expression can refer to this name. */
const accumulator = '@result';

export interface MacroCall {
  /** Place of the call. All expressions that a macro adds are there. */
  readonly at: number;
  readonly target: Expr;
  readonly args: readonly Expr[];
}

export type MacroResult = Expr | { readonly error: string; readonly at: number };
type Macro = (call: MacroCall) => MacroResult;

/** The macro with this name and number of arguments, for calls with a target. */
export function findMacro(name: string, argumentCount: number): Macro | undefined {
  return macros[`${name}:${argumentCount}`];
}

/** `cel.bind(name, value, expression)`: names a value. Only some environments have it. */
export function expandBind({ at, args: [name, value, body] }: Omit<MacroCall, 'target'>): MacroResult {
  if (name?.kind !== 'ident')
    return { error: 'cel.bind() variable names must be simple identifiers', at: name?.at ?? at };
  return bind(at, name.name, value as Expr, body as Expr);
}

type Loop = Pick<Fold, 'init' | 'condition' | 'step' | 'result'>;
type MakeLoop = (at: number, args: readonly Expr[], variables: readonly string[]) => Loop;

const literal = (at: number, value: boolean | bigint): Expr => ({ kind: 'literal', at, value });
const ident = (at: number, name: string): Expr => ({ kind: 'ident', at, name });
const accu = (at: number): Expr => ident(at, accumulator);
const call = (at: number, name: string, ...args: readonly Expr[]): Expr => ({ kind: 'call', at, name, args });
const method = (at: number, name: string, target: Expr, ...args: readonly Expr[]): Expr => ({
  kind: 'call',
  at,
  name,
  target,
  args,
});
const list = (at: number, ...values: readonly Expr[]): Expr => ({
  kind: 'list',
  at,
  items: values.map((value) => ({ value, optional: false })),
});

const all: MakeLoop = (at, [predicate]) => ({
  init: literal(at, true),
  condition: call(at, '@not_strictly_false', accu(at)),
  step: call(at, '_&&_', accu(at), predicate as Expr),
  result: accu(at),
});

const exists: MakeLoop = (at, [predicate]) => ({
  init: literal(at, false),
  condition: call(at, '@not_strictly_false', call(at, '!_', accu(at))),
  step: call(at, '_||_', accu(at), predicate as Expr),
  result: accu(at),
});

const existsOne: MakeLoop = (at, [predicate]) => ({
  init: literal(at, 0n),
  condition: literal(at, true),
  step: call(at, '_?_:_', predicate as Expr, call(at, '_+_', accu(at), literal(at, 1n)), accu(at)),
  result: call(at, '_==_', accu(at), literal(at, 1n)),
});

/** Loops that collect: the last argument is the new item, one before it is a filter. */
const collect =
  (init: (at: number) => Expr, add: (at: number, item: Expr, variables: readonly string[]) => Expr): MakeLoop =>
  (at, args, variables) => {
    const step = add(at, args.at(-1) as Expr, variables);
    return {
      init: init(at),
      condition: literal(at, true),
      step: args.length === 2 ? call(at, '_?_:_', args[0] as Expr, step, accu(at)) : step,
      result: accu(at),
    };
  };
const emptyMap = (at: number): Expr => ({ kind: 'map', at, entries: [] });
const toList = collect(list, (at, item) => call(at, '_+_', accu(at), list(at, item)));
const toMap = collect(emptyMap, (at, item, [key = '']) => call(at, 'cel.@mapInsert', accu(at), ident(at, key), item));
const toMapOfEntries = collect(emptyMap, (at, item) => call(at, 'cel.@mapInsert', accu(at), item));
const filter: MakeLoop = (at, args, [variable = '']) => toList(at, [...args, ident(at, variable)], []);

/** Reads the variables from the first arguments. */
const fold =
  (makeLoop: MakeLoop, variableCount: 1 | 2, notIdentifier = 'argument must be a simple name'): Macro =>
  ({ at, target, args }) => {
    const variables: string[] = [];
    for (const argument of args.slice(0, variableCount)) {
      if (argument.kind !== 'ident') return { error: notIdentifier, at: argument.at };
      if (variables.includes(argument.name)) {
        return { error: `duplicate variable name: ${argument.name}`, at: argument.at };
      }
      if (argument.name === '__result__') {
        return { error: 'iteration variable overwrites accumulator variable', at: argument.at };
      }
      variables.push(argument.name);
    }
    const [variable = '', variable2] = variables;
    const loop = makeLoop(at, args.slice(variableCount), variables);
    return {
      kind: 'fold',
      at,
      range: target,
      variable,
      ...(variable2 !== undefined && { variable2 }),
      accumulator,
      ...loop,
    };
  };

/** A fold over nothing, which names a value: its accumulator never changes. */
function bind(at: number, name: string, value: Expr, result: Expr): Expr {
  return {
    kind: 'fold',
    at,
    range: list(at),
    variable: '#unused',
    accumulator: name,
    init: value,
    condition: literal(at, false),
    step: ident(at, name),
    result,
  };
}

/** `optional.optMap(x, expression)`, or optFlatMap, whose expression is optional itself. */
const mapOptional =
  (name: string, wrap: (at: number, value: Expr) => Expr): Macro =>
  ({ at, target, args: [variable, body] }) => {
    if (variable?.kind !== 'ident') {
      return { error: `${name}() variable name must be a simple identifier`, at: variable?.at ?? at };
    }
    const expand = (optional: Expr): Expr => {
      const mapped = wrap(at, bind(at, variable.name, method(at, 'value', optional), body as Expr));
      return call(at, '_?_:_', method(at, 'hasValue', optional), mapped, call(at, 'optional.none'));
    };
    // Upstream's costs count the target twice. A large one gets a name, or each call of a chain would double the tree.
    return exceeds(target, { parts: 100 }) ? bind(at, '@target', target, expand(ident(at, '@target'))) : expand(target);
  };

const sortBy: Macro = ({ at, target, args }) => {
  if (target.kind === 'literal' || target.kind === 'map' || target.kind === 'struct') {
    const error = 'sortBy can only be applied to a list, identifier, comprehension, call or select expression';
    return { error, at: target.at };
  }
  const input = '@__sortBy_input__';
  const keys = mapMacro({ at, target: ident(at, input), args });
  return 'error' in keys ? keys : bind(at, input, target, method(at, '@sortByAssociatedKeys', ident(at, input), keys));
};

const mapMacro = fold(toList, 1, 'argument is not an identifier');

const macros: Readonly<Record<string, Macro>> = {
  'all:2': fold(all, 1),
  'all:3': fold(all, 2),
  'exists:2': fold(exists, 1),
  'exists:3': fold(exists, 2),
  'exists_one:2': fold(existsOne, 1),
  'exists_one:3': fold(existsOne, 2),
  'existsOne:2': fold(existsOne, 1),
  'existsOne:3': fold(existsOne, 2),
  'filter:2': fold(filter, 1, 'argument is not an identifier'),
  'map:2': mapMacro,
  'map:3': mapMacro,
  'optFlatMap:2': mapOptional('optFlatMap', (_at, value) => value),
  'optMap:2': mapOptional('optMap', (at, value) => call(at, 'optional.of', value)),
  'sortBy:2': sortBy,
  'transformList:3': fold(toList, 2),
  'transformList:4': fold(toList, 2),
  'transformMap:3': fold(toMap, 2),
  'transformMap:4': fold(toMap, 2),
  'transformMapEntry:3': fold(toMapOfEntries, 2),
  'transformMapEntry:4': fold(toMapOfEntries, 2),
};

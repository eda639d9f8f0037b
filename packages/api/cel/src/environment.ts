import { type Checked, checkExpression } from './check/check-expression.ts';
import { checkLiterals, invalidPattern } from './check/check-literals.ts';
import type { Names } from './check/scope.ts';
import { estimateCost } from './cost/estimate-cost.ts';
import type { Range } from './cost/range.ts';
import { authorizerFunctions } from './functions/authorizer-functions.ts';
import { conversions } from './functions/conversions.ts';
import { listFunctions } from './functions/list-functions.ts';
import { nameFormatFunctions } from './functions/name-format-functions.ts';
import { networkFunctions } from './functions/network-functions.ts';
import { operators } from './functions/operators.ts';
import { makePatchValue, patchFunctions, patchType } from './functions/patch-types.ts';
import { quantityFunctions } from './functions/quantity-functions.ts';
import { semverFunctions } from './functions/semver-functions.ts';
import type { Overload } from './functions/signature.ts';
import { specialFunctions } from './functions/special-functions.ts';
import { textFunctions } from './functions/text-functions.ts';
import { mapFunctions, optionalFunctions, timeFunctions } from './functions/time-and-optional-functions.ts';
import { urlFunctions } from './functions/url-functions.ts';
import { type Expr, partsOf } from './parse/expr.ts';
import { formatIssues, type Issue } from './parse/issue.ts';
import { parseExpression } from './parse/parse-expression.ts';
import { type Evaluation, evaluate } from './run/evaluate.ts';
import { planExpression } from './run/plan.ts';
import { type CelType, celTypes, formatType } from './types/cel-type.ts';

/** The functions of all expressions in Kubernetes. */
const kubernetesFunctions: readonly Overload[] = [
  ...specialFunctions,
  ...operators,
  ...conversions,
  ...textFunctions,
  ...timeFunctions,
  ...optionalFunctions,
  ...mapFunctions,
  ...listFunctions,
  ...urlFunctions,
  ...networkFunctions,
  ...quantityFunctions,
  ...semverFunctions,
  ...nameFormatFunctions,
  ...authorizerFunctions,
];

export interface CelEnvironmentOptions {
  /** Variables by name, such as 'self' or 'authorizer.requestResource'. */
  readonly variables: Readonly<Record<string, CelType>>;
  /**
   * Additions for some uses of CEL: 'bindings' is the macro `cel.bind` of device selectors, 'patches' are the types and
   * functions of mutating policies.
   */
  readonly libraries?: readonly ('bindings' | 'patches')[];
}

/** The names that expressions of one purpose can use. */
export interface CelEnvironment {
  /** Parses and checks an expression. */
  compile(source: string): CelProgram | CompileError;
}

export interface CompileError {
  /** Upstream's message is '<step> failed: <error>'. */
  readonly step: 'compilation' | 'program instantiation';
  /** All errors, each with its place, as upstream prints them: 'ERROR: <input>:1:5: undeclared reference to ...'. */
  readonly error: string;
}

/** An expression without errors. */
export interface CelProgram {
  readonly source: string;
  readonly type: CelType;
  /** The type as upstream prints it: 'bool', 'list(string)'. */
  readonly typeName: string;
  /** Whether the expression refers to a variable. */
  uses(variable: string): boolean;
  /** Whether it reads a field of a variable, as `claims.email` and `claims.?email` do. */
  selects(variable: string, field: string): boolean;
  /** The least and the greatest cost for any data that the types allow. */
  estimateCost(): Range;
  /** Evaluates with these variables, which are plain JSON or values of this package. Never throws for their content. */
  evaluate(variables: Readonly<Record<string, unknown>>, options?: { readonly costLimit?: number }): Evaluation;
}

const typeNames: ReadonlyMap<string, CelType> = new Map<string, CelType>([
  ...(['bool', 'bytes', 'double', 'int', 'string', 'uint'] as const).map((name) => [name, celTypes[name]] as const),
  ['google.protobuf.Duration', celTypes.duration],
  ['google.protobuf.Timestamp', celTypes.timestamp],
  ['list', celTypes.list(celTypes.dyn)],
  ['map', celTypes.map(celTypes.dyn, celTypes.dyn)],
  ['null_type', celTypes.null],
  ['optional_type', celTypes.optional(celTypes.dyn)],
  ['type', celTypes.type()],
  ['net.IP', celTypes.opaque('net.IP')],
  ['net.CIDR', celTypes.opaque('net.CIDR')],
]);

/** An environment with the functions that Kubernetes has in all expressions. */
export function createCelEnvironment({ variables, libraries = [] }: CelEnvironmentOptions): CelEnvironment {
  const hasPatches = libraries.includes('patches');
  const names: Names = {
    variables: new Map(Object.entries(variables)),
    functions: hasPatches
      ? functionsByName([...kubernetesFunctions, ...patchFunctions])
      : functionsByName(kubernetesFunctions),
    types: typeNames,
    structType: hasPatches ? patchType : () => undefined,
  };
  const parseOptions = { bindings: libraries.includes('bindings') };
  return {
    compile(source) {
      const issues: Issue[] = [];
      const expr = parseExpression(source, issues, parseOptions);
      const checked = expr && checkExpression(expr, names, issues);
      if (expr && checked && issues.length === 0) checkLiterals(expr, checked, issues);
      if (!expr || !checked || issues.length > 0) return { step: 'compilation', error: formatIssues(source, issues) };
      const patternError = invalidPattern(expr);
      if (patternError !== undefined) return { step: 'program instantiation', error: patternError };
      return createProgram(source, expr, checked, names);
    },
  };
}

function selects(expr: Expr, variable: string, field: string): boolean {
  const isVariable = (part: Expr | undefined): boolean => part?.kind === 'ident' && part.name === variable;
  if (expr.kind === 'select' && expr.field === field && isVariable(expr.operand)) return true;
  if (expr.kind === 'call' && expr.name === '_?._') {
    const [operand, name] = expr.args;
    if (isVariable(operand) && name?.kind === 'literal' && name.value === field) return true;
  }
  return partsOf(expr).some((part) => selects(part, variable, field));
}

function createProgram(source: string, expr: Expr, checked: Checked, names: Names): CelProgram {
  const type = checked.typeOf(expr);
  const used = new Set(checked.variables.values());
  let plan: ReturnType<typeof planExpression> | undefined;
  return {
    source,
    type,
    typeName: formatType(type),
    uses: (variable) => used.has(variable),
    selects: (variable, field) => selects(expr, variable, field),
    estimateCost: () => estimateCost(expr, checked, names.variables),
    evaluate(variables, { costLimit } = {}) {
      plan ??= planExpression(expr, checked, makePatchValue);
      return evaluate(plan, names.variables, variables, costLimit);
    },
  };
}

function functionsByName(overloads: readonly Overload[]): ReadonlyMap<string, readonly Overload[]> {
  return Map.groupBy(overloads, ({ name }) => name);
}

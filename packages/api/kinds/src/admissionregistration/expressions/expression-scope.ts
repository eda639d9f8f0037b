import { getOwn } from '@trireme/base';
import {
  authorizerTypes,
  type CelEnvironment,
  type CelProgram,
  type CelType,
  celTypes,
  createCelEnvironment,
} from '@trireme/cel';
import { namespaceType, requestType } from './request-types.ts';

export interface ScopeOptions {
  /** True for a policy with a paramKind. */
  readonly hasParams?: boolean;
  /** True for policies: their expressions can use `variables`. */
  readonly hasVariables?: boolean;
  /** The type of `object` and `oldObject`. Default: any. */
  readonly object?: CelType | undefined;
  /** The type of `params`. Default: any. */
  readonly params?: CelType | undefined;
}

export interface ExpressionUse {
  /** The types that the result may have. Absent: any type. */
  readonly returns?: readonly ('bool' | 'string' | 'null' | 'Object' | 'list(JSONPatch)')[];
  /** Messages cannot use the authorizer. */
  readonly hasAuthorizer?: boolean;
  /** Mutations can create objects. */
  readonly hasPatchTypes?: boolean;
}

/** `error` is upstream's text: 'compilation failed: ERROR: <input>:1:8: ...'. */
export type CompiledExpression = ExpressionSource & ({ readonly program: CelProgram } | { readonly error: string });

/** What it takes to compile an expression again, as plain data. */
export interface ExpressionSource {
  readonly source: string;
  readonly use: ExpressionUse;
  readonly scope: Pick<ScopeOptions, 'hasParams' | 'hasVariables'>;
}

/** Compiles the expressions of one policy, or the match conditions of a webhook. */
export interface ExpressionScope {
  compile(source: string, use?: ExpressionUse): CompiledExpression;
  /** Compiles a variable. Later expressions can use it. */
  addVariable(name: string, source: string): CompiledExpression;
}

export function createExpressionScope(options: ScopeOptions = {}): ExpressionScope {
  const variables = new Map<string, CelType>();
  const environments = new Map<string, CelEnvironment>();
  const environmentFor = (hasAuthorizer: boolean, hasPatchTypes: boolean): CelEnvironment => {
    const key = `${hasAuthorizer} ${hasPatchTypes}`;
    const environment = environments.get(key) ?? createEnvironment(options, variables, hasAuthorizer, hasPatchTypes);
    environments.set(key, environment);
    return environment;
  };
  const { hasParams = false, hasVariables = false } = options;
  const compile: ExpressionScope['compile'] = (source, use = {}) => {
    const { returns, hasAuthorizer = true, hasPatchTypes = false } = use;
    const program = environmentFor(hasAuthorizer, hasPatchTypes).compile(source);
    const origin = { source, use, scope: { hasParams, hasVariables } };
    if ('error' in program) return { ...origin, error: `compilation failed: ${program.error}` };
    const { typeName } = program;
    if (!returns || returns.some((expected) => expected === typeName)) return { ...origin, program };
    const names = returns.map(goTypeName);
    const expected = names.length === 1 ? names.join() : `one of [${names.join(' ')}]`;
    return { ...origin, error: `must evaluate to ${expected} but got ${goTypeName(typeName)}` };
  };
  return {
    compile,
    addVariable(name, source) {
      const compiled = compile(source);
      variables.set(name, 'program' in compiled ? fieldType(compiled.program.type) : celTypes.dyn);
      return compiled;
    },
  };
}

function createEnvironment(
  { hasParams, hasVariables, object = celTypes.dyn, params = celTypes.dyn }: ScopeOptions,
  variables: ReadonlyMap<string, CelType>,
  hasAuthorizer: boolean,
  hasPatchTypes: boolean,
): CelEnvironment {
  return createCelEnvironment({
    variables: {
      object,
      oldObject: object,
      namespaceObject: namespaceType,
      request: requestType,
      ...(hasParams && { params }),
      ...(hasAuthorizer && {
        authorizer: authorizerTypes.authorizer,
        'authorizer.requestResource': authorizerTypes.resourceCheck,
      }),
      ...(hasVariables && {
        variables: { kind: 'object', name: 'kubernetes.variables', field: (name) => variables.get(name) },
      }),
    },
    libraries: hasPatchTypes ? ['patches'] : [],
  });
}

/** As upstream, variables with fields or functions of their own lose their type. */
function fieldType(type: CelType): CelType {
  if (type.kind === 'list') return celTypes.list(fieldType(type.element));
  if (type.kind === 'map') return celTypes.map(fieldType(type.key), fieldType(type.value));
  return type.kind === 'object' || type.kind === 'opaque' || type.kind === 'type' ? celTypes.dyn : type;
}

const goTypeNames: Readonly<Record<string, string>> = {
  null: 'null_type',
  timestamp: 'google.protobuf.Timestamp',
  duration: 'google.protobuf.Duration',
};

const goTypeName = (name: string): string => getOwn(goTypeNames, name) ?? name;

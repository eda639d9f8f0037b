/**
 * The Common Expression Language with the functions, costs and error texts of Kubernetes. All functions are
 * synchronous and pure. Errors in expressions and data are values.
 *
 * @example
 * import { createCelEnvironment, typeOfSchema } from '@trireme/cel';
 *
 * const schema = { type: 'object', properties: { replicas: { type: 'integer' }, max: { type: 'integer' } } };
 * const self = typeOfSchema(schema);
 * const program = createCelEnvironment({ variables: { self } }).compile('self.replicas <= self.max');
 * if ('error' in program) console.log(program.error);
 * else console.log(program.evaluate({ self: { replicas: 3, max: 5 } })); // { cost: 5, value: true }
 */

export type { Pattern } from '@trireme/patterns';
export { type CelEnvironment, type CelProgram, createCelEnvironment } from './environment.ts';
export {
  type Authorize,
  authorizerTypes,
  authorizerValue,
  resourceAuthorizerValue,
} from './functions/authorizer-functions.ts';
export { misplacedPatchType } from './functions/patch-types.ts';
export { compilePattern } from './functions/pattern.ts';
export { readQuantity } from './functions/quantity-functions.ts';
export { readSemver } from './functions/semver-functions.ts';
export { type Evaluation, matchConditionsBudget, runtimeCostBudget } from './run/evaluate.ts';
export { perCallLimit } from './run/frame.ts';
export { lazyFields } from './run/lazy-fields.ts';
export { mapsByDomain } from './run/maps-by-domain.ts';
export { type CelType, celTypes } from './types/cel-type.ts';
export { minBytesOfSchema, typeOfSchema } from './types/type-of-schema.ts';
export { typeOfTable } from './types/type-of-table.ts';
export { parseDateFormat, parseDateTimeFormat, parseDurationFormat } from './values/formats.ts';
export { toJson } from './values/to-json.ts';
export { Failure, type Value } from './values/value.ts';

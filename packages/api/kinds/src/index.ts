/**
 * The built-in kinds of the API. Each kind has a directory with its defaults, validation, update rules and table columns.
 * All functions are pure; the apiserver stores the objects.
 *
 * @example
 * import { builtinKinds } from '@trireme/kinds';
 *
 * const pods = builtinKinds.find(({ ref }) => ref.kind === 'Pod');
 * const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec: { containers: [{ name: 'web' }] } };
 * console.log(pods?.validate(pods.defaults(pod)));
 * // [{ type: 'FieldValueRequired', field: 'spec.containers[0].image', detail: '' }]
 */

export {
  type CompiledExpression,
  createExpressionScope,
  type ExpressionScope,
  type ExpressionSource,
} from './admissionregistration/expressions/expression-scope.ts';
export { type CustomKinds, kindsOf } from './apiextensions/custom-resource/kinds-of.ts';
export { scaleColumns } from './apps/scale-columns.ts';
export { builtinKinds } from './builtin-kinds.ts';
export { nameColumn } from './cells.ts';
export { podKeyTypes } from './certificates/pod-certificate-rules.ts';
export { componentStatusKind } from './core/component-status/kind.ts';
export { isHeadless, needsClusterIp, validateAddresses } from './core/service/addresses.ts';
export type { ColumnDefinition } from './define-columns.ts';
export { defineKind } from './define-kind.ts';
export { defaultFlowControl } from './flowcontrol/default-flow-control.ts';
export { mandatoryFlowSchemas } from './flowcontrol/default-flow-schemas.ts';
export { mandatoryPriorityLevels } from './flowcontrol/default-priority-levels.ts';
export type { Kind, ScaleBinding, StoredForm } from './kind.ts';
export { isExtendedResource } from './pod-template/resource-names.ts';
export {
  validateLocalSubjectAccessReview,
  validateSelfSubjectAccessReview,
  validateSubjectAccessReview,
} from './reviews/access-review.ts';
export { validateBindingRequest, validateScale } from './reviews/pod-requests.ts';
export { defaultTokenRequest, tokenReviewProblem, validateTokenRequest } from './reviews/tokens.ts';
export { type Cell, cellsAt, type Row, type TimedCell } from './row.ts';
export { systemPriorityClasses } from './scheduling/priority-class/kind.ts';
export { builtInStorageClasses } from './storage/storage-class/standard-class.ts';
export { unstableKinds } from './unstable-versions/unstable-kinds.ts';
export { noEffectWarning } from './without-effect.ts';
export { type Write, writeErrors } from './write-errors.ts';

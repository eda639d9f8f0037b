/**
 * The rules that all API objects share: names and metadata, selectors, quantities, conditions, owner references,
 * patches, server-side apply, tables, list options, and errors with upstream's texts. All functions are pure: they
 * perform no I/O, read no clock and never change an object in place.
 *
 * @example
 * import { fieldErrors, fieldPath, parseLabelSelector, parseQuantity, quantityMilliValue, statusErrors } from '@trireme/api-machinery';
 *
 * parseLabelSelector('app in (web, api), !canary').matches({ app: 'web' }); // true
 * quantityMilliValue(parseQuantity('0.5')); // 500
 *
 * const path = fieldPath('spec').child('containers').index(0).child('name');
 * throw statusErrors.invalid({ group: '', kind: 'Pod' }, 'web', [fieldErrors.required(path)]);
 * // StatusError, 422: Pod "web" is invalid: spec.containers[0].name: Required value
 */
export { applyConfiguration, builtInManager, isBuiltInDefinition } from './apply/apply-configuration.ts';
export { checkConfiguration, configurationName, gvkText } from './apply/check-configuration.ts';
export { mergeConfiguration } from './apply/merge-configuration.ts';
export { isRepairManager, managersAfterRepair } from './apply/return-fields.ts';
export { managersFromScale, managersOfScale } from './apply/scale-managers.ts';
export { createShapes, type Shape, untypedShape } from './apply/shape.ts';
export { trackUpdate } from './apply/track-update.ts';
export { type FieldTracking, resetFields } from './apply/tracking.ts';
export {
  aggregateFieldErrors,
  type FieldError,
  fieldErrorMessage,
  fieldErrors,
  firstFindings,
} from './errors/field-error.ts';
export { type FieldPath, fieldPath } from './errors/field-path.ts';
export { goFloat, goLabelSelector, goPrint } from './errors/go-print.ts';
export { goQuote } from './errors/go-quote.ts';
export { isStatus, StatusError, type StatusReason } from './errors/status-error.ts';
export { type GroupResource, groupResourceText, statusErrors } from './errors/status-errors.ts';
export { deletedStatus, failedDeletePrecondition, forbiddenText, type RefusedRequest } from './errors/status-of.ts';
export { decodeContinue, encodeContinue } from './list/continue-token.ts';
export { type ListRevision, listRevision, parseResourceVersion, validateListOptions } from './list/list-options.ts';
export { validateDeleteOptions, validatePatchOptions, validateWriteOptions } from './list/request-options.ts';
export {
  createTable,
  type IncludeObject,
  parseIncludeObject,
  type Table,
  type TableColumn,
  tableRow,
} from './list/table.ts';
export { compareVersions } from './meta/compare-versions.ts';
export { ageText, humanDuration } from './meta/human-duration.ts';
export {
  configMapKeyErrors,
  dns1035LabelErrors,
  dnsLabelErrors,
  dnsSubdomainErrors,
  labelValueErrors,
  objectNameErrors,
  pathSegmentErrors,
  portNameErrors,
  portNumberErrors,
  qualifiedNameErrors,
  relaxedEnvNameErrors,
  searchDomainErrors,
  type TextRule,
  wildcardSubdomainErrors,
} from './meta/names.ts';
export { type CreateFacts, fillForCreate, fillForUpdate, generateObjectName, withGeneration } from './meta/prepare.ts';
export { boundedSeconds, microTimeText, parseTime, timeText } from './meta/time-text.ts';
export {
  fieldImmutableMessage,
  nonNegativeMessage,
  validateAnnotations,
  validateFinalizer,
  validateImmutable,
  validateLabels,
  validateObjectMeta,
  validateObjectMetaUpdate,
} from './meta/validate-object-meta.ts';
export { getCondition, isConditionTrue, removeCondition, setCondition } from './object/conditions.ts';
export { equalAsType } from './object/equal-as-type.ts';
export { isPercent, scaledValue } from './object/int-or-string.ts';
export { newestFirst } from './object/newest-first.ts';
export {
  controllerOf,
  hasFinalizer,
  isControlledBy,
  joinObjectKey,
  newControllerRef,
  objectKey,
  splitObjectKey,
  withAnnotations,
  withFinalizer,
  withLabels,
  withoutFinalizer,
} from './object/owner.ts';
export { protectionFinalizer } from './object/protection-finalizers.ts';
export { semanticEqual } from './object/semantic-equal.ts';
export { canonicalJson, fnv32a, templateHash } from './object/template-hash.ts';
export { dayText, tokenTracking } from './object/token-tracking.ts';
export { applyJsonPatch } from './patch/json-patch.ts';
export { applyMergePatch } from './patch/merge-patch.ts';
export { type PatchSchema, patchSchema } from './patch/patch-schema.ts';
export { applyStrategicMergePatch } from './patch/strategic-merge-patch.ts';
export { matchesNodeSelector, matchesTerm, nodeMatchesPod } from './placement/node-selection.ts';
export { tolerates, untoleratedTaint } from './placement/tolerations.ts';
export { canonicalQuantity, formatQuantity, roundQuantity } from './quantity/format-quantity.ts';
export { parseQuantity, QuantityError, tryParseQuantity } from './quantity/parse-quantity.ts';
export {
  addQuantities,
  compareQuantities,
  milliQuantity,
  nanosPerUnit,
  type Quantity,
  quantityAsNumber,
  quantityMilliValue,
  quantityOf,
  quantityValue,
  subtractQuantities,
  zeroQuantity,
} from './quantity/quantity.ts';
export {
  addResources,
  formatResources,
  maxResources,
  parseResources,
  type ResourceList,
  type Resources,
  resourceCount,
  resourceUnits,
  subtractResources,
  validResources,
} from './quantity/resource-list.ts';
export { nextScheduleTime } from './schedule/next-time.ts';
export { parseSchedule, type Schedule } from './schedule/parse-schedule.ts';
export { isTimeZone, zonedTimeText } from './schedule/time-zone.ts';
export { type FieldSelector, parseFieldSelector, unsupportedFieldMessage } from './selectors/field-selector.ts';
export { SelectorError } from './selectors/label-parser.ts';
export {
  everything,
  formatLabelSelector,
  type LabelSelector,
  nothing,
  parseLabelSelector,
  requiredLabels,
  selectorOf,
  selectorOfLabels,
  validateLabelSelector,
  validateOperands,
} from './selectors/label-selector.ts';
export type { LabelOperator, Labels } from './selectors/requirement.ts';

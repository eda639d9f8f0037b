import { getOwn } from '@trireme/base';
import { limitranges } from '@trireme/schema/resources';
import type { LimitRange, LimitRangeItem } from '@trireme/schema/types/core/v1';
import { defineKind } from '../../define-kind.ts';
import { each, fill, over } from '../../fill.ts';
import { canonicalAmounts } from '../../quantity-rules.ts';
import { validateLimitRange } from './validate.ts';

const amountFields = ['max', 'min', 'default', 'defaultRequest', 'maxLimitRequestRatio'] as const;

/** The default limit of a container is the maximum. Its default request is the default limit, or else the minimum. */
function defaultItem(item: LimitRangeItem): LimitRangeItem {
  const exact = amountFields.reduce((next, field) => over(next, field, canonicalAmounts), item);
  if (exact.type !== 'Container') return exact;
  const limits = withMissing(exact.default, exact.max);
  const requests = withMissing(withMissing(exact.defaultRequest, limits), exact.min);
  if (limits === exact.default && requests === exact.defaultRequest) return exact;
  return { ...exact, ...(limits && { default: limits }), ...(requests && { defaultRequest: requests }) };
}

type Amounts = LimitRangeItem['max'];

/** Returns `amounts` itself if it has a value for every name in `others`. */
function withMissing(amounts: Amounts, others: Amounts): Amounts {
  const isComplete = Object.keys(others ?? {}).every((name) => getOwn(amounts, name) !== undefined);
  return isComplete ? amounts : { ...others, ...amounts };
}

export const limitRangeKind = defineKind<LimitRange>({
  ref: limitranges,
  shortNames: ['limits'],
  createOnUpdate: true,
  defaults: (object) => over(object, 'spec', (spec) => over(spec, 'limits', each(defaultItem))),
  // As upstream, a new one needs no name.
  prepareForCreate: (object) => over(object, 'metadata', (metadata) => fill(metadata, { name: metadata.uid ?? '' })),
  validate: validateLimitRange,
});

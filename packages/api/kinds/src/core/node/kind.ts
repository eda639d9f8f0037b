import { nodes } from '@trireme/schema/resources';
import type { Node } from '@trireme/schema/types/core/v1';
import { defineKind } from '../../define-kind.ts';
import { over } from '../../fill.ts';
import { canonicalAmounts } from '../../quantity-rules.ts';
import { nodeColumns } from './columns.ts';
import { validateNewNode, validateNode, validateNodeStatus, validateNodeUpdate } from './validate.ts';

/** Makes podCIDR and podCIDRs agree; podCIDR wins if both are set. Allocatable resources default to the capacity. */
function defaults(node: Node): Node {
  const synced = over(node, 'spec', (spec) => {
    const first = spec.podCIDRs?.[0];
    if (first === spec.podCIDR) return spec;
    return spec.podCIDR ? { ...spec, podCIDRs: [spec.podCIDR] } : { ...spec, podCIDR: first };
  });
  return over(synced, 'status', (status) => {
    const capacity = over(status, 'capacity', canonicalAmounts);
    if (!capacity.allocatable && capacity.capacity) return { ...capacity, allocatable: capacity.capacity };
    return over(capacity, 'allocatable', canonicalAmounts);
  });
}

export const nodeKind = defineKind({
  ref: nodes,
  shortNames: ['no'],
  hasStatus: true,
  keepsStatusOnCreate: true,
  defaults,
  validateCreate: validateNewNode,
  validate: validateNode,
  validateUpdate: validateNodeUpdate,
  validateStatusUpdate: validateNodeStatus,
  selectableFields: { 'spec.unschedulable': ({ spec }) => spec?.unschedulable ?? false },
  columns: nodeColumns,
});

import { rolebindings } from '@trireme/schema/resources';
import { defineKind } from '../../define-kind.ts';
import { bindingColumns, defaultBinding, validateBinding } from '../binding.ts';

export const roleBindingKind = defineKind({
  ref: rolebindings,
  nameRule: 'path-segment',
  createOnUpdate: true,
  defaults: defaultBinding,
  validate: (binding) => validateBinding(binding, ['Role', 'ClusterRole']),
  // Permission to create the binding was checked for this role.
  immutable: ['roleRef'],
  columns: bindingColumns,
});

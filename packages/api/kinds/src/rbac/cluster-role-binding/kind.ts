import { clusterrolebindings } from '@trireme/schema/resources';
import { defineKind } from '../../define-kind.ts';
import { bindingColumns, defaultBinding, validateBinding } from '../binding.ts';

export const clusterRoleBindingKind = defineKind({
  ref: clusterrolebindings,
  nameRule: 'path-segment',
  createOnUpdate: true,
  defaults: defaultBinding,
  validate: (binding) => validateBinding(binding, ['ClusterRole']),
  // Permission to create the binding was checked for this role.
  immutable: ['roleRef'],
  columns: bindingColumns,
});

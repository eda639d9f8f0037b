import { defineKind, type Kind, nameColumn } from '@trireme/kinds';
import { type ApiObject, builtinTypes, createCustomTypes, type ResourceRef, type TypeTable } from '@trireme/schema';
import { fieldsOf } from '../resource-metrics/metrics-kinds.ts';

export interface Widget extends ApiObject {
  readonly spec?: { readonly size?: number; readonly color?: string };
  readonly status?: { readonly ready?: boolean };
}

const ref: ResourceRef<Widget> = {
  group: 'example.com',
  version: 'v1',
  resource: 'widgets',
  kind: 'Widget',
  namespaced: true,
};
const typeId = 'com.example.v1.Widget';

/** A made-up kind, as a server meets one at run time. */
export const widgetKind: Kind<Widget> = defineKind({
  ref,
  typeId,
  shortNames: ['wd'],
  hasStatus: true,
  hasGeneration: true,
  columns: [
    nameColumn,
    { name: 'Size', type: 'integer', description: 'The size.', cell: ({ spec }) => spec?.size ?? null },
  ],
});

/** `specFields`: field name -> type expression. */
export function widgetTypes(specFields: Readonly<Record<string, string>>): TypeTable {
  const meta = 'apimachinery.pkg.apis.meta.v1';
  const header = { apiVersion: 'string', kind: 'string' };
  const gvk = { group: ref.group, version: ref.version, kind: ref.kind };
  const object = { ...header, metadata: `${meta}.ObjectMeta`, spec: `${typeId}.spec`, status: `${typeId}.status` };
  const list = { ...header, metadata: `${meta}.ListMeta`, items: `[]${typeId}` };
  return createCustomTypes(builtinTypes, [
    { id: typeId, fields: fieldsOf(object), gvk, protoEmbedded: {} },
    { id: `${typeId}List`, fields: fieldsOf(list), gvk: { ...gvk, kind: 'WidgetList' }, protoEmbedded: {} },
    { id: `${typeId}.spec`, fields: fieldsOf(specFields), protoEmbedded: {} },
    { id: `${typeId}.status`, fields: fieldsOf({ ready: 'boolean' }), protoEmbedded: {} },
  ]);
}

import { createShapes, type Shape, untypedShape } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import { builtinTypes } from '@trireme/schema';
import type { SchemaNode } from './schema-node.ts';

const leaf = (scalar: 'string' | 'number' | 'boolean' | 'any'): Shape => ({
  kind: 'leaf',
  content: { kind: 'scalar', scalar },
});
const scalars: Readonly<Record<string, Shape>> = {
  string: leaf('string'),
  integer: leaf('number'),
  number: leaf('number'),
  boolean: leaf('boolean'),
};
const anyScalar = leaf('any');
const metadataShape = createShapes(builtinTypes)('apimachinery.pkg.apis.meta.v1.ObjectMeta');

/** How managers of server-side apply share a custom resource, by x-kubernetes-list-type, -list-map-keys and -map-type. */
export function shapeOfSchema(node: SchemaNode | undefined): Shape {
  if (!node) return untypedShape;
  const { schema } = node;
  if (schema['x-kubernetes-int-or-string']) return anyScalar;
  if (schema.type === 'array') return listShape(node);
  if (schema.type !== 'object') return getOwn(scalars, schema.type ?? '') ?? untypedShape;
  const shape = node.isMap ? mapShape(node) : structShape(node);
  return schema['x-kubernetes-map-type'] === 'atomic'
    ? { kind: 'leaf', content: { kind: 'fields', of: shape } }
    : shape;
}

function mapShape(node: SchemaNode): Shape {
  return { kind: 'map', element: shapeOfSchema(node.values) };
}

function structShape(node: SchemaNode): Shape {
  const fields = new Map<string, Shape>();
  return {
    kind: 'struct',
    unset: new Map(),
    undeclared: node.keepsUnknown ? untypedShape : undefined,
    field(name) {
      const known = fields.get(name);
      if (known) return known;
      const shape = node.isResource ? (getOwn(resourceFields, name) ?? fieldShape(node, name)) : fieldShape(node, name);
      if (shape) fields.set(name, shape);
      return shape;
    },
  };
}

const resourceFields: Readonly<Record<string, Shape | undefined>> = {
  apiVersion: leaf('string'),
  kind: leaf('string'),
  metadata: metadataShape,
};

function fieldShape(node: SchemaNode, name: string): Shape | undefined {
  const field = node.property(name);
  return field && shapeOfSchema(field);
}

function listShape({ schema, items }: SchemaNode): Shape {
  const element = shapeOfSchema(items);
  const type = schema['x-kubernetes-list-type'];
  if (type === 'set') return { kind: 'set', element };
  if (type !== 'map') return { kind: 'leaf', content: { kind: 'items', element } };
  const keys = schema['x-kubernetes-list-map-keys'] ?? [];
  return { kind: 'list', keys: keys.map((name) => ({ name, default: items?.property(name)?.fallback })), element };
}

import { addResources, formatResources, parseResources } from '@trireme/api-machinery';
import { type ColumnDefinition, defineKind, type Kind, nameColumn } from '@trireme/kinds';
import {
  type ApiObject,
  builtinTypes,
  createCustomTypes,
  type FieldType,
  parseTypeExpr,
  type ResourceRef,
  type TypeTable,
} from '@trireme/schema';

/** Amounts by resource: `cpu` in CPUs and `memory` in bytes. */
export interface ResourceUsage {
  readonly cpu: string;
  readonly memory: string;
}

interface Measured extends ApiObject {
  readonly timestamp: string;
  /** CPU usage is the average over this time before `timestamp`: '20s'. */
  readonly window: string;
}

export interface NodeMetrics extends Measured {
  readonly usage: ResourceUsage;
}

export interface PodMetrics extends Measured {
  readonly containers: readonly { readonly name: string; readonly usage: ResourceUsage }[];
}

/** The columns of metrics-server. */
const columnsOf = <T extends Measured>(
  usageOf: (object: T) => ResourceUsage,
): readonly ColumnDefinition<T, undefined>[] => [
  nameColumn,
  { name: 'cpu', description: '', cell: (object) => usageOf(object).cpu },
  { name: 'memory', description: '', cell: (object) => usageOf(object).memory },
  { name: 'Window', description: '', cell: ({ window }) => window },
];

export const metricsGroup = 'metrics.k8s.io';

/** The kinds of one version of metrics.k8s.io. All versions have the same fields. */
export interface MetricsKinds {
  readonly nodes: Kind<NodeMetrics>;
  readonly pods: Kind<PodMetrics>;
}

export const metricsVersions: readonly MetricsKinds[] = ['v1', 'v1beta1'].map((version) => {
  const place = { group: metricsGroup, version };
  const kindOf = <T extends Measured>(
    ref: ResourceRef<T>,
    singular: string,
    usageOf: (object: T) => ResourceUsage,
  ): Kind<T> =>
    defineKind<T>({
      ref,
      typeId: typeIdOf(version, ref.kind),
      verbs: ['get', 'list'],
      singular,
      columns: columnsOf(usageOf),
    });
  return {
    nodes: kindOf<NodeMetrics>(
      { ...place, resource: 'nodes', kind: 'NodeMetrics', namespaced: false },
      'node',
      ({ usage }) => usage,
    ),
    pods: kindOf<PodMetrics>({ ...place, resource: 'pods', kind: 'PodMetrics', namespaced: true }, 'pod', totalUsage),
  };
});

function typeIdOf(version: string, name: string): string {
  return `io.k8s.metrics.pkg.apis.metrics.${version}.${name}`;
}

function totalUsage({ containers }: PodMetrics): ResourceUsage {
  const amounts = containers.map(({ usage }) => parseResources({ ...usage }));
  const { cpu = '0', memory = '0' } = formatResources(amounts.reduce(addResources, parseResources({})));
  return { cpu, memory };
}

export const fieldsOf = (types: Readonly<Record<string, string>>): ReadonlyMap<string, FieldType> =>
  new Map(
    Object.entries(types).map(([name, type]) => [
      name,
      { name, type: parseTypeExpr(type), required: false, patchStrategy: [] },
    ]),
  );

export const metricsTypes: TypeTable = createCustomTypes(builtinTypes, metricsVersions.flatMap(typesOfVersion));

function typesOfVersion({ nodes, pods }: MetricsKinds) {
  const place = { group: pods.ref.group, version: pods.ref.version };
  const meta = 'apimachinery.pkg.apis.meta.v1';
  const header = { apiVersion: 'string', kind: 'string' };
  const usage = 'map<string,apimachinery.pkg.api.resource.Quantity>';
  const measured = { ...header, metadata: `${meta}.ObjectMeta`, timestamp: `${meta}.Time`, window: 'string' };
  const container = typeIdOf(place.version, 'ContainerMetrics');
  const typesOf = ({ ref, typeId, listKind }: Kind<NodeMetrics> | Kind<PodMetrics>, own: Record<string, string>) => [
    { id: typeId, fields: fieldsOf({ ...measured, ...own }), gvk: { ...place, kind: ref.kind }, protoEmbedded: {} },
    {
      id: `${typeId}List`,
      fields: fieldsOf({ ...header, metadata: `${meta}.ListMeta`, items: `[]${typeId}` }),
      gvk: { ...place, kind: listKind },
      protoEmbedded: {},
    },
  ];
  return [
    ...typesOf(nodes, { usage }),
    ...typesOf(pods, { containers: `[]${container}` }),
    { id: container, fields: fieldsOf({ name: 'string', usage }), protoEmbedded: {} },
  ];
}

import type { JsonObject } from '@trireme/base';
import type { ApiObject, ResourceRef } from '@trireme/schema';

interface Named {
  readonly name?: string;
}

interface ConfigSpec {
  readonly valuesContent?: string;
  readonly values?: JsonObject;
  readonly valuesSecrets?: readonly (Named & { readonly keys?: readonly string[]; readonly ignoreUpdates?: boolean })[];
  readonly failurePolicy?: string;
  readonly serverSide?: string;
  readonly forceConflicts?: boolean;
}

const texts = ['chart', 'chartContent', 'repo', 'repoCA', 'version', 'targetNamespace', 'timeout'] as const;
const switches = [
  'createNamespace',
  'takeOwnership',
  'bootstrap',
  'authPassCredentials',
  'insecureSkipTLSVerify',
  'plainHTTP',
] as const;
const references = ['authSecret', 'dockerRegistrySecret', 'repoCAConfigMap'] as const;
/** They configure the pod in which k3s runs helm. */
export const fieldsOfJob = ['jobImage', 'backOffLimit', 'podSecurityContext', 'securityContext', 'helmVersion'];

type Fields<Names extends readonly string[], Value> = { readonly [Name in Names[number]]?: Value };

export interface ChartSpec
  extends ConfigSpec,
    Fields<typeof texts, string>,
    Fields<typeof switches, boolean>,
    Fields<typeof references, Named> {
  readonly set?: Readonly<Record<string, string | number>>;
  readonly driver?: string;
}

/** Where helm keeps the records of a release. */
export type ReleasePlace = { readonly namespace: string; readonly driver: string };

export type ChartStatus = {
  /** Written before helm first runs. Only this release is removed with the HelmChart. */
  readonly release?: ReleasePlace;
  /** A hash of the inputs of the last run, if it needs no retry; otherwise empty. Absent until the first such run. */
  readonly digest?: string;
  readonly conditions?: readonly {
    type: string;
    status: string;
    reason: string;
    message: string;
    observedGeneration: number;
  }[];
};

export interface HelmChart extends ApiObject {
  readonly spec?: ChartSpec;
  readonly status?: ChartStatus;
}

export interface HelmChartConfig extends ApiObject {
  readonly spec?: ConfigSpec;
}

const shared = { group: 'helm.cattle.io', version: 'v1', namespaced: true };
export const helmcharts: ResourceRef<HelmChart> = { ...shared, resource: 'helmcharts', kind: 'HelmChart' };
export const helmchartconfigs: ResourceRef<HelmChartConfig> = {
  ...shared,
  resource: 'helmchartconfigs',
  kind: 'HelmChartConfig',
};

/** k3s's own name, so that either controller can finish the removal of a HelmChart of the other. */
export const removalFinalizer = 'wrangler.cattle.io/on-helm-chart-remove';

/** Definitions without it belong to another controller. */
export const managedByLabel = 'app.kubernetes.io/managed-by';

const [text, boolean] = [{ type: 'string' }, { type: 'boolean' }];
const anything = { 'x-kubernetes-preserve-unknown-fields': true };
const object = (properties: JsonObject) => ({ type: 'object', properties });
const each = (names: readonly string[], schema: JsonObject) => Object.fromEntries(names.map((name) => [name, schema]));

const configFields = {
  valuesContent: text,
  values: { type: 'object', ...anything },
  valuesSecrets: {
    type: 'array',
    items: object({ name: text, keys: { type: 'array', items: text }, ignoreUpdates: boolean }),
  },
  failurePolicy: { ...text, enum: ['abort', 'reinstall', 'retry'] },
  serverSide: { ...text, enum: ['true', 'false', 'auto'] },
  forceConflicts: boolean,
};
const chartFields = {
  ...configFields,
  ...each(texts, text),
  ...each(switches, boolean),
  ...each(references, object({ name: text })),
  ...each(fieldsOfJob, anything),
  set: { type: 'object', additionalProperties: { 'x-kubernetes-int-or-string': true } },
  driver: { ...text, enum: ['secret', 'configmap'] },
};
const ready = ".status.conditions[?(@.type=='Ready')]";
const columns = {
  Chart: '.spec.chart',
  Version: '.spec.version',
  Ready: `${ready}.status`,
  Message: `${ready}.message`,
};

function definitionOf(
  { group, version, resource, kind }: ResourceRef,
  shortName: string,
  fields: JsonObject,
  more: JsonObject = {},
) {
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${resource}.${group}`, labels: { [managedByLabel]: 'trireme' } },
    spec: {
      group,
      scope: 'Namespaced',
      names: { kind, plural: resource, shortNames: [shortName] },
      versions: [{ name: version, served: true, storage: true, schema: { openAPIV3Schema: object(fields) }, ...more }],
    },
  };
}

export const configDefinition = definitionOf(helmchartconfigs, 'hcc', { spec: object(configFields) });
export const chartDefinition = definitionOf(
  helmcharts,
  'hc',
  { spec: object(chartFields), status: { type: 'object', ...anything } },
  {
    subresources: { status: {} },
    additionalPrinterColumns: Object.entries(columns).map(([name, jsonPath]) => ({ name, jsonPath, ...text })),
  },
);

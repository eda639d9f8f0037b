import { anything, choice, flag, integer, listOf, record, text } from '@trireme/schema/terms';
import type { JSONSchemaProps } from '@trireme/schema/types/apiextensions/v1';

/** KubeSchedulerConfiguration of kubescheduler.config.k8s.io/v1, as far as this scheduler reads it. */
export interface SchedulerConfiguration {
  readonly percentageOfNodesToScore?: number;
  readonly podInitialBackoffSeconds?: number;
  readonly podMaxBackoffSeconds?: number;
  readonly profiles?: readonly ProfileConfiguration[];
  readonly extenders?: readonly ExtenderConfiguration[];
}

export interface ProfileConfiguration {
  readonly schedulerName?: string;
  readonly percentageOfNodesToScore?: number;
  readonly plugins?: Readonly<Partial<Record<ExtensionPoint | 'multiPoint', PluginSet>>>;
  readonly pluginConfig?: readonly { readonly name: string; readonly args?: object }[];
}

export interface PluginSet {
  readonly enabled?: readonly { readonly name: string; readonly weight?: number }[];
  readonly disabled?: readonly { readonly name: string }[];
}

export interface ExtenderConfiguration {
  readonly urlPrefix: string;
  readonly filterVerb?: string;
  readonly preemptVerb?: string;
  readonly prioritizeVerb?: string;
  readonly weight?: number;
  readonly bindVerb?: string;
  readonly enableHTTPS?: boolean;
  readonly tlsConfig?: ExtenderTls;
  /** Such as '5s'. */
  readonly httpTimeout?: string;
  readonly nodeCacheCapable?: boolean;
  readonly managedResources?: readonly { readonly name: string; readonly ignoredByScheduler?: boolean }[];
  readonly ignorable?: boolean;
}

/** Data is in base64 and wins over files. */
export interface ExtenderTls {
  readonly insecure?: boolean;
  readonly serverName?: string;
  readonly certFile?: string;
  readonly keyFile?: string;
  readonly caFile?: string;
  readonly certData?: string;
  readonly keyData?: string;
  readonly caData?: string;
}

export const extensionPoints = [
  'preEnqueue',
  'queueSort',
  'preFilter',
  'filter',
  'postFilter',
  'preScore',
  'score',
  'reserve',
  'permit',
  'preBind',
  'bind',
  'postBind',
] as const;
export type ExtensionPoint = (typeof extensionPoints)[number];

/** Fields that kube-scheduler reads and this scheduler does not, because its process has options of its own. */
export const fieldsWithoutEffect = [
  'parallelism',
  'leaderElection',
  'clientConnection',
  'enableProfiling',
  'enableContentionProfiling',
  'delayCacheUntilActive',
] as const;

const name = { ...text, minLength: 1 };
const pluginSet = record({
  enabled: listOf(record({ name, weight: integer(0) }, ['name'])),
  disabled: listOf(record({ name }, ['name'])),
});
const sets = Object.fromEntries([...extensionPoints, 'multiPoint'].map((point) => [point, pluginSet]));

const extender = record(
  {
    urlPrefix: { ...text, pattern: '^https?://.+' },
    filterVerb: text,
    preemptVerb: text,
    prioritizeVerb: text,
    weight: integer(0),
    bindVerb: text,
    enableHTTPS: flag,
    tlsConfig: record({
      insecure: flag,
      ...Object.fromEntries(
        ['serverName', 'certFile', 'keyFile', 'caFile', 'certData', 'keyData', 'caData'].map((field) => [field, text]),
      ),
    }),
    httpTimeout: { ...text, pattern: '^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$' },
    nodeCacheCapable: flag,
    managedResources: listOf(
      record({ name: { ...text, pattern: '^[^/]+/[^/]+$' }, ignoredByScheduler: flag }, ['name']),
    ),
    ignorable: flag,
  },
  ['urlPrefix'],
);

export const configurationSchema: JSONSchemaProps = record(
  {
    apiVersion: choice('kubescheduler.config.k8s.io/v1'),
    kind: choice('KubeSchedulerConfiguration'),
    parallelism: integer(1),
    leaderElection: anything,
    clientConnection: anything,
    enableProfiling: flag,
    enableContentionProfiling: flag,
    delayCacheUntilActive: flag,
    percentageOfNodesToScore: integer(0, 100),
    podInitialBackoffSeconds: integer(1),
    podMaxBackoffSeconds: integer(1),
    profiles: listOf(
      record({
        schedulerName: name,
        percentageOfNodesToScore: integer(0, 100),
        plugins: record(sets),
        pluginConfig: listOf(record({ name, args: anything }, ['name'])),
      }),
    ),
    extenders: listOf(extender),
  },
  ['apiVersion', 'kind'],
);

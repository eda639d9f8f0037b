import type { JsonObject } from '@trireme/base';
import type { ApiObject, ResourceRef } from '@trireme/schema';

/** Names a release in findings. No server has this kind. */
export const releaseType = { apiVersion: 'helm.sh/v3', kind: 'Release' } as const;

export interface ReleaseName {
  readonly namespace: string;
  readonly name: string;
}

/** One record of a release. Its texts are names and values of labels, so they are safe in a shell. */
export interface Revision extends ReleaseName {
  readonly number: number;
  /** 'deployed', 'superseded', 'failed', 'pending-install', 'pending-upgrade', 'pending-rollback', 'uninstalling', 'uninstalled'. */
  readonly status: string;
  /** When Helm last wrote the record. */
  readonly modifiedMs: number;
  readonly driver: keyof typeof recordResources;
  readonly record: ApiObject['metadata'];
}

export interface Release extends ReleaseName {
  readonly latest: Revision;
  /** The newest first. */
  readonly revisions: readonly Revision[];
}

/** Only for users who may read the record. */
export interface RevisionContent {
  /** 'shop-1.2.0'. */
  readonly chart: string;
  /** 'Upgrade complete', or Helm's error after `maskValues`. */
  readonly description: string;
  /** Those that the user gave, without the chart's defaults. */
  readonly values: JsonObject;
  /** Without hooks and the directory `crds`. Each has a namespace, also if its kind has none. */
  readonly objects: readonly ApiObject[];
  readonly hooks: readonly {
    readonly kind: string;
    readonly name: string;
    readonly events: readonly string[];
    readonly phase: string;
  }[];
}

const core = (resource: string, kind: string): ResourceRef<ApiObject> => ({
  group: '',
  version: 'v1',
  resource,
  kind,
  namespaced: true,
});

/** By the value of `HELM_DRIVER`. */
export const recordResources = { secret: core('secrets', 'Secret'), configmap: core('configmaps', 'ConfigMap') };

export const recordSelector = (name?: string): string => `owner=helm${name ? `,name=${name}` : ''}`;

/** Undefined unless an object of this kind and name is a record. */
export function parseRecordName({
  kind,
  name,
}: {
  readonly kind: string;
  readonly name: string;
}): Pick<Revision, 'name' | 'number' | 'driver'> | undefined {
  const [, release, number] = /^sh\.helm\.release\.v1\.(.+)\.v(\d{1,9})$/.exec(name) ?? [];
  if (!release || (kind !== 'Secret' && kind !== 'ConfigMap')) return undefined;
  return { name: release, number: Number(number), driver: kind === 'Secret' ? 'secret' : 'configmap' };
}

/** Undefined for anything but a record. */
export function revisionOf(object: object | undefined): Revision | undefined {
  if (!object) return undefined;
  const { kind, metadata: record } = object as ApiObject;
  const {
    namespace = '',
    name,
    labels: { owner, status = 'unknown', modifiedAt } = {},
    creationTimestamp = '',
  } = record;
  const parsed = owner === 'helm' ? parseRecordName({ kind, name }) : undefined;
  return (
    parsed && {
      ...parsed,
      namespace,
      status,
      modifiedMs: Number(modifiedAt) * 1000 || Date.parse(creationTimestamp),
      record,
    }
  );
}

export function releasesOf(records: readonly ApiObject[]): readonly Release[] {
  const groups = Map.groupBy(
    records.flatMap((record) => revisionOf(record) ?? []),
    ({ namespace, name, driver }) => `${namespace}/${name}/${driver}`,
  );
  return [...groups.values()].flatMap((revisions) => {
    const [latest] = revisions.sort((a, b) => b.number - a.number);
    return latest ? { namespace: latest.namespace, name: latest.name, latest, revisions } : [];
  });
}

/** A pending revision is Helm's lock. A helm that is killed leaves it for ever. */
export const isPending = ({ status }: Revision): boolean => status.startsWith('pending-');

/** True from the start of `helm uninstall` on. */
export const isUninstalled = (revision: Revision | undefined): boolean =>
  revision?.status.startsWith('uninstall') ?? false;

export const isHook = ({ metadata }: ApiObject): boolean => metadata.annotations?.['helm.sh/hook'] !== undefined;

/** The release that an object claims to be part of. */
export function releaseOfObject({
  metadata: { annotations = {} },
}: Pick<ApiObject, 'metadata'>): ReleaseName | undefined {
  const { 'meta.helm.sh/release-name': name = '', 'meta.helm.sh/release-namespace': namespace = '' } = annotations;
  return [name, namespace].every((text) => /^[a-z\d]([a-z\d.-]{0,61}[a-z\d])?$/.test(text))
    ? { namespace, name }
    : undefined;
}

/** The last revision that was deployed before the latest one. Without a number, `helm rollback` would also take a failed one. */
export function rollbackTarget({ revisions: [, ...earlier] }: Release): Revision | undefined {
  return earlier.find(({ status }) => status === 'deployed') ?? earlier.find(({ status }) => status === 'superseded');
}

export function helmCommand({ name, namespace, driver }: Revision, verb: string, ...args: readonly number[]): string {
  return `${driver === 'secret' ? '' : `HELM_DRIVER=${driver} `}${['helm', verb, name, ...args].join(' ')} -n ${namespace}`;
}

export const rollbackCommand = (target: Revision): string => helmCommand(target, 'rollback', target.number);

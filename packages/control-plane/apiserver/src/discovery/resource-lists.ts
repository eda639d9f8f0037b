import { compareVersions } from '@trireme/api-machinery';
import { compareText } from '@trireme/base';
import type { RemoteGroupVersion } from '../aggregation/remote-group-version.ts';
import type { EndpointFacts } from '../handlers/endpoint.ts';
import { type GroupPriority, localPriority } from './group-priorities.ts';

/** A group version with its resources. */
export interface GroupVersion {
  readonly group: string;
  readonly version: string;
  readonly resources: readonly ResourceEntry[];
  /** True if another server should list its resources, and does not answer. */
  readonly isStale?: boolean | undefined;
}

export interface ResourceEntry {
  readonly main: EndpointFacts | undefined;
  readonly resource: string;
  readonly subresources: readonly EndpointFacts[];
}

/**
 * Groups endpoints by version. Groups are in the order of preference, and within a group the preferred version is first.
 * A remote group version hides the local one.
 */
export function groupVersionsOf(
  endpoints: readonly EndpointFacts[],
  remotes: readonly RemoteGroupVersion[] = [],
): readonly GroupVersion[] {
  const found = new Map<string, GroupVersion & GroupPriority>();
  for (const [key, list] of Map.groupBy(endpoints, ({ group, version }) => `${group}/${version}`)) {
    const { group = '', version = '' } = list[0] ?? {};
    found.set(key, { group, version, resources: entriesOf(list), ...localPriority(group, version) });
  }
  for (const remote of remotes) {
    const { group, version, isAvailable, documents } = remote;
    const resources = entriesOf(documents?.resources ?? []);
    found.set(`${group}/${version}`, { ...remote, resources, isStale: !isAvailable || !documents });
  }
  const ranks = new Map<string, number>();
  for (const { group, groupPriority } of found.values()) {
    ranks.set(group, Math.max(groupPriority, ranks.get(group) ?? 0));
  }
  return [...found.values()].sort(
    (a, b) =>
      (ranks.get(b.group) ?? 0) - (ranks.get(a.group) ?? 0) ||
      compareText(a.group, b.group) ||
      b.versionPriority - a.versionPriority ||
      compareVersions(a.version, b.version),
  );
}

function entriesOf(endpoints: readonly EndpointFacts[]): readonly ResourceEntry[] {
  const names = [...new Set(endpoints.map(({ resource }) => resource))].sort();
  return names.map((resource) => {
    const own = endpoints.filter((endpoint) => endpoint.resource === resource);
    return {
      resource,
      main: own.find(({ subresource }) => subresource === ''),
      subresources: own
        .filter(({ subresource }) => subresource !== '')
        .sort((a, b) => (a.subresource < b.subresource ? -1 : 1)),
    };
  });
}

const versionText = (group: string, version: string): string => (group === '' ? version : `${group}/${version}`);

/** The APIResourceList of /api/v1 and /apis/<group>/<version>. */
export function apiResourceList({ group, version, resources }: GroupVersion): object {
  return {
    kind: 'APIResourceList',
    apiVersion: 'v1',
    groupVersion: versionText(group, version),
    resources: resources.flatMap((entry) => [
      ...(entry.main ? [apiResource(entry.main, entry.resource, { group, version })] : []),
      ...entry.subresources.map((endpoint) =>
        apiResource(endpoint, `${entry.resource}/${endpoint.subresource}`, { group, version }),
      ),
    ]),
  };
}

function apiResource(
  endpoint: EndpointFacts,
  name: string,
  at: { readonly group: string; readonly version: string },
): object {
  const { gvk, shortNames, categories, storageVersionHash, singular = '' } = endpoint;
  const foreign = gvk.group !== at.group || gvk.version !== at.version;
  return {
    name,
    singularName: singular,
    namespaced: endpoint.namespaced,
    ...(foreign && { group: gvk.group, version: gvk.version }),
    kind: gvk.kind,
    verbs: [...endpoint.verbs].sort(),
    ...(shortNames?.length && { shortNames }),
    ...(categories?.length && { categories }),
    ...(storageVersionHash && { storageVersionHash }),
  };
}

/** The APIGroup of /apis/<group>. */
export function apiGroup(group: string, versions: readonly GroupVersion[]): object {
  const listed = versions.map(({ version }) => ({ groupVersion: versionText(group, version), version }));
  return { name: group, versions: listed, preferredVersion: listed[0] };
}

/** All groups and their resources in one document (KEP-3352). */
export function aggregatedDiscovery(apiVersion: string, versions: readonly GroupVersion[]): object {
  const groups = [...new Set(versions.map(({ group }) => group))];
  return {
    kind: 'APIGroupDiscoveryList',
    apiVersion,
    metadata: {},
    items: groups.map((group) => ({
      metadata: { ...(group !== '' && { name: group }), creationTimestamp: null },
      versions: versions.filter((one) => one.group === group).map(versionDiscovery),
    })),
  };
}

function versionDiscovery({ version, resources, isStale }: GroupVersion): object {
  return { version, resources: resources.map(resourceDiscovery), freshness: isStale ? 'Stale' : 'Current' };
}

function resourceDiscovery({ main, resource, subresources }: ResourceEntry): object {
  const first = main ?? subresources[0];
  const subs = subresources.map(({ subresource, gvk, verbs }) => ({
    subresource,
    responseKind: gvk,
    verbs: [...verbs].sort(),
  }));
  return {
    resource,
    ...(main && { responseKind: main.gvk }),
    scope: first?.namespaced ? 'Namespaced' : 'Cluster',
    singularResource: main?.singular ?? '',
    verbs: [...(main?.verbs ?? [])].sort(),
    ...(main?.shortNames?.length && { shortNames: main.shortNames }),
    ...(main?.categories?.length && { categories: main.categories }),
    ...(subs.length > 0 && { subresources: subs }),
  };
}

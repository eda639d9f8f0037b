import type { DiscoveryDocument } from '@trireme/client';
import type { ApiObject } from '@trireme/schema';
import type { Target } from './route.ts';

/** A resource that the server can list, in its preferred version. */
export interface Kind {
  /** As kubectl takes it: 'pods', 'deployments.apps'. */
  readonly key: string;
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  readonly kind: string;
  readonly namespaced: boolean;
  readonly verbs: readonly string[];
  readonly shortNames: readonly string[];
  readonly isScalable: boolean;
}

export const kindKey = (group: string, resource: string): string => (group ? `${resource}.${group}` : resource);

export function kindsOf(documents: readonly DiscoveryDocument[]): ReadonlyMap<string, Kind> {
  const kinds = new Map<string, Kind>();
  for (const { metadata, versions = [] } of documents.flatMap(({ items = [] }) => items)) {
    const group = metadata?.name ?? '';
    for (const { version, resources = [] } of versions) {
      for (const { resource, responseKind, scope, verbs, shortNames = [], subresources = [] } of resources) {
        const key = kindKey(group, resource);
        if (kinds.has(key) || !verbs.includes('list') || !responseKind) continue;
        const isScalable = subresources.some(({ subresource }) => subresource === 'scale');
        const namespaced = scope === 'Namespaced';
        const { kind } = responseKind;
        kinds.set(key, { key, group, version, resource, kind, namespaced, verbs, shortNames, isScalable });
      }
    }
  }
  return kinds;
}

export const apiVersionOf = ({ group, version }: Kind): string => (group ? `${group}/${version}` : version);

export function kindOfType(
  kinds: ReadonlyMap<string, Kind>,
  type: Pick<ApiObject, 'apiVersion' | 'kind'>,
): Kind | undefined {
  const group = type.apiVersion.includes('/') ? type.apiVersion.split('/')[0] : '';
  for (const each of kinds.values()) if (each.kind === type.kind && each.group === group) return each;
  return undefined;
}

export const targetOf = ({ key }: Kind, { metadata }: Pick<ApiObject, 'metadata'>): Target => ({
  kind: key,
  namespace: metadata.namespace ?? '',
  name: metadata.name ?? '',
});

/** The plural with the capitals of the kind: 'NetworkPolicies'. */
export function titleOf({ kind, resource }: Pick<Kind, 'kind' | 'resource'>): string {
  let same = 0;
  while (same < kind.length && kind[same]?.toLowerCase() === resource[same]) same++;
  return kind.slice(0, same) + resource.slice(same);
}

/** Kubernetes keeps groups without a dot, and those below k8s.io, for itself. */
export const isCustom = ({ group }: Kind): boolean => group.includes('.') && !/(^|\.)k8s\.io$/.test(group);

/** The kinds that the navigation always shows, with a shorter title where the kind's own is long. */
export const sections: Readonly<Record<string, readonly (readonly [key: string, title?: string])[]>> = {
  Workloads: [
    ['pods'],
    ['deployments.apps'],
    ['statefulsets.apps'],
    ['daemonsets.apps'],
    ['jobs.batch'],
    ['cronjobs.batch'],
  ],
  Network: [['services'], ['ingresses.networking.k8s.io'], ['httproutes.gateway.networking.k8s.io']],
  'Config and storage': [['configmaps'], ['secrets'], ['persistentvolumeclaims', 'Volume claims']],
  Cluster: [['nodes'], ['namespaces'], ['events']],
};

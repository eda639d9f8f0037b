import { getOwn } from '@trireme/base';

/** The order of groups and of their versions. Higher numbers come first, and clients prefer the first version. */
export interface GroupPriority {
  readonly groupPriority: number;
  readonly versionPriority: number;
}

/** Upstream's priorities of its own groups. Clients see them in APIServices. */
const builtin: Readonly<Record<string, number>> = {
  '': 18000,
  // Upstream has no APIService for this group, and lists it here.
  'apiregistration.k8s.io': 17900,
  apps: 17800,
  'events.k8s.io': 17750,
  'authentication.k8s.io': 17700,
  'authorization.k8s.io': 17600,
  autoscaling: 17500,
  batch: 17400,
  'certificates.k8s.io': 17300,
  'networking.k8s.io': 17200,
  policy: 17100,
  'rbac.authorization.k8s.io': 17000,
  'storage.k8s.io': 16800,
  'admissionregistration.k8s.io': 16700,
  'apiextensions.k8s.io': 16700,
  'scheduling.k8s.io': 16600,
  'coordination.k8s.io': 16500,
  'node.k8s.io': 16300,
  'discovery.k8s.io': 16200,
  'flowcontrol.apiserver.k8s.io': 16100,
  'internal.apiserver.k8s.io': 16000,
  'resource.k8s.io': 16200,
  'storagemigration.k8s.io': 15800,
  // metrics-server's. Its resources have the names of core resources, so it must come after them.
  'metrics.k8s.io': 100,
};

/** Versions with another priority than the usual one. */
const versions: Readonly<Record<string, number>> = {
  '/v1': 1,
  'autoscaling/v2': 30,
  'flowcontrol.apiserver.k8s.io/v1': 21,
  'resource.k8s.io/v1': 21,
  'metrics.k8s.io/v1': 200,
  'metrics.k8s.io/v1beta1': 100,
};

/** The priority of a group version that this server serves itself: a built-in one, or one of custom resources. */
export function localPriority(group: string, version: string): GroupPriority {
  const groupPriority = getOwn(builtin, group);
  if (groupPriority === undefined) return { groupPriority: 1000, versionPriority: 100 };
  return { groupPriority, versionPriority: versions[`${group}/${version}`] ?? (/^v\d+$/.test(version) ? 15 : 9) };
}

import type { DeviceAccess } from '@trireme/ports';

/** The access to the devices of several plugins. Of two entries for one variable, annotation or path, the first stays. */
export function mergeAccess(all: readonly DeviceAccess[]): DeviceAccess {
  const reversed = all.toReversed();
  return {
    envs: Object.fromEntries(reversed.flatMap(({ envs }) => Object.entries(envs))),
    annotations: Object.fromEntries(reversed.flatMap(({ annotations }) => Object.entries(annotations))),
    mounts: firstOfEachPath(all.flatMap(({ mounts }) => mounts)),
    devices: firstOfEachPath(all.flatMap(({ devices }) => devices)),
    cdiDevices: [...new Set(all.flatMap(({ cdiDevices }) => cdiDevices))],
  };
}

export function firstOfEachPath<T extends { readonly containerPath: string }>(entries: readonly T[]): readonly T[] {
  return entries.filter((entry, i) => entries.findIndex((other) => other.containerPath === entry.containerPath) === i);
}

/** The devices that only a runtime with CDI provides. Older plugins name them in annotations. */
export function cdiNames({ cdiDevices, annotations }: DeviceAccess): readonly string[] {
  const annotated = Object.entries(annotations).flatMap(([key, names]) =>
    key.startsWith('cdi.k8s.io/') ? [names] : [],
  );
  return [...new Set([...cdiDevices, ...annotated])];
}

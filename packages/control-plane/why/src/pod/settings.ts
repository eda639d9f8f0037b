import { configmaps } from '@trireme/schema/resources';
import type { ConfigMap, Container, Pod } from '@trireme/schema/types/core/v1';
import { collect, get, type Reading } from '../reads.ts';

/** A variable or a mounted file of a container. */
export interface Setting {
  /** The name of the variable, or the path of the file. */
  readonly name: string;
  readonly value: string;
  /** Absent if the value is in the pod. */
  readonly source?: { readonly map: ConfigMap; readonly key: string };
}

/** All keys of a ConfigMap, named by their key. */
function* entriesOf({ metadata }: Pick<Pod, 'metadata'>, name: string | undefined): Reading<readonly Setting[]> {
  const map = name ? yield* get(configmaps, name, metadata.namespace) : undefined;
  if (typeof map !== 'object') return [];
  return Object.entries(map.data ?? {}).map(([key, value]) => ({ name: key, value, source: { map, key } }));
}

/** The variables whose values are in the pod or in ConfigMaps. */
export function* variablesOf(
  pod: Pick<Pod, 'metadata'>,
  { env = [], envFrom = [] }: Container,
): Reading<readonly Setting[]> {
  const variables = new Map<string, Omit<Setting, 'name'> | undefined>();
  for (const { configMapRef, prefix = '' } of envFrom)
    for (const entry of yield* entriesOf(pod, configMapRef?.name)) variables.set(prefix + entry.name, entry);
  for (const { name, value = '', valueFrom } of env) {
    const from = valueFrom?.configMapKeyRef;
    variables.set(
      name,
      valueFrom ? (yield* entriesOf(pod, from?.name)).find((each) => each.name === from?.key) : { value },
    );
  }
  return [...variables].flatMap(([name, setting]) => (setting ? { ...setting, name } : []));
}

/** The files that the container has from ConfigMaps. */
export function mountedFiles(pod: Pod, { volumeMounts = [] }: Container): Reading<readonly Setting[]> {
  return collect(volumeMounts, function* ({ name, mountPath, subPath }) {
    const { configMap } = pod.spec.volumes?.find((volume) => volume.name === name) ?? {};
    return (yield* entriesOf(pod, configMap?.name)).flatMap((entry) => {
      const path = configMap?.items ? configMap.items.find(({ key }) => key === entry.name)?.path : entry.name;
      if (!path || (subPath && subPath !== path)) return [];
      return { ...entry, name: subPath ? mountPath : `${mountPath.replace(/\/$/, '')}/${path}` };
    });
  });
}

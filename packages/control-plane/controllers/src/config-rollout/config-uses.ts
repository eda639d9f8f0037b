import type { Container, KeyToPath, PodSpec, Volume } from '@trireme/schema/types/core/v1';

/** A ConfigMap or Secret that a pod reads. */
export interface ConfigUse {
  readonly kind: 'ConfigMap' | 'Secret';
  readonly name: string;
  /** Absent: all keys. */
  readonly key?: string | undefined;
  /** The pod starts without it. */
  readonly optional: boolean;
}

interface Source {
  readonly name?: string | undefined;
  readonly key?: string | undefined;
  readonly items?: readonly KeyToPath[] | undefined;
  readonly optional?: boolean | undefined;
}

/** The configuration that containers see. Secrets for image pulls and for storage drivers are not part of it. */
export function configUses(spec: PodSpec | undefined): readonly ConfigUse[] {
  const { initContainers = [], containers = [], volumes = [] } = spec ?? {};
  return [...[...initContainers, ...containers].flatMap(ofEnvironment), ...volumes.flatMap(ofVolume)];
}

function ofEnvironment({ env = [], envFrom = [] }: Container): readonly ConfigUse[] {
  return [
    ...envFrom.flatMap(({ configMapRef, secretRef }) => ofSources(configMapRef, secretRef)),
    ...env.flatMap(({ valueFrom }) => ofSources(valueFrom?.configMapKeyRef, valueFrom?.secretKeyRef)),
  ];
}

function ofVolume({ configMap, secret, projected }: Volume): readonly ConfigUse[] {
  return [
    ...ofSources(configMap, secret && { ...secret, name: secret.secretName }),
    ...(projected?.sources ?? []).flatMap((source) => ofSources(source.configMap, source.secret)),
  ];
}

function ofSources(configMap: Source | undefined, secret: Source | undefined): readonly ConfigUse[] {
  return [...ofSource('ConfigMap', configMap), ...ofSource('Secret', secret)];
}

function ofSource(kind: ConfigUse['kind'], source: Source | undefined): readonly ConfigUse[] {
  if (!source?.name) return [];
  const { name, items = [], optional = false } = source;
  const keys = items.length > 0 ? items.map(({ key }) => key) : [source.key];
  return keys.map((key) => ({ kind, name, key, optional }));
}

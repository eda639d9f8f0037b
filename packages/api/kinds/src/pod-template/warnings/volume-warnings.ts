import type { FieldPath } from '@trireme/api-machinery';
import { compareText } from '@trireme/base';
import type { Volume, VolumeProjection } from '@trireme/schema/types/core/v1';
import { claimSpecWarnings } from '../../core/persistent-volume-claim/warnings.ts';

/** Volume types that are deprecated or no longer work. */
const oldVolumes = {
  photonPersistentDisk: 'deprecated in v1.11, non-functional in v1.16+',
  gitRepo: 'deprecated in v1.11, and disabled by default in v1.33+',
  scaleIO: 'deprecated in v1.16, non-functional in v1.22+',
  flocker: 'deprecated in v1.22, non-functional in v1.25+',
  storageos: 'deprecated in v1.22, non-functional in v1.25+',
  quobyte: 'deprecated in v1.22, non-functional in v1.25+',
  glusterfs: 'deprecated in v1.25, non-functional in v1.26+',
  cephfs: 'deprecated in v1.28, non-functional in v1.31+',
  rbd: 'deprecated in v1.28, non-functional in v1.31+',
} as const;

interface File {
  readonly path: string;
  /** The source of the file, in a volume with several sources. */
  readonly source: string;
}

/** Without its lookbehind, the pattern would take quadratic time for many slashes within a path. */
function filesOf(items: readonly { readonly path: string }[] | undefined, source = ''): readonly File[] {
  return (items ?? []).map(({ path }) => ({ path: path.replace(/(?<!\/)\/+$/, ''), source }));
}

function projectedFiles(projection: VolumeProjection): readonly File[] {
  const { configMap, secret, downwardAPI, serviceAccountToken: token, clusterTrustBundle: bundle } = projection;
  if (configMap?.items) return filesOf(configMap.items, `ConfigMap "${configMap.name ?? ''}"`);
  if (secret?.items) return filesOf(secret.items, `Secret "${secret.name ?? ''}"`);
  if (downwardAPI?.items) return filesOf(downwardAPI.items, 'DownwardAPI');
  if (token) return filesOf([{ path: token.path ?? '' }], 'ServiceAccountToken');
  return bundle ? filesOf([bundle], `ClusterTrustBundle "${bundle.name ?? bundle.signerName ?? ''}"`) : [];
}

function shown({ path, source }: File): string {
  return source === '' ? `"${path}"` : `"${path}" (${source})`;
}

/** Warns of files with the same path, and of a file whose path is the directory of another file: once for each file. */
function* overlaps(files: readonly File[], volume: string): Iterable<string> {
  // In this order, the files of a directory follow it directly.
  const sorted = files
    .flatMap((file, index) => (file.path === '' ? [] : { ...file, index, prefix: `${file.path}/` }))
    .sort((a, b) => compareText(a.prefix, b.prefix));
  let outer: (typeof sorted)[number] | undefined;
  for (const file of sorted) {
    if (outer && file.prefix.startsWith(outer.prefix)) {
      const [earlier, later] = outer.index < file.index ? [outer, file] : [file, outer];
      yield `volume ${volume}: overlapping paths: ${shown(later)} with ${shown(earlier)}`;
    } else outer = file;
  }
}

function* fileWarnings({ name, configMap, secret, downwardAPI, projected }: Volume): Iterable<string> {
  yield* overlaps(filesOf(configMap?.items), `"${name}" (ConfigMap "${configMap?.name ?? ''}")`);
  yield* overlaps(filesOf(secret?.items), `"${name}" (Secret "${secret?.secretName ?? ''}")`);
  yield* overlaps(filesOf(downwardAPI?.items), `"${name}" (DownwardAPI)`);
  const sources = projected?.sources ?? [];
  for (const source of sources) {
    if (Object.keys(source).length === 0) yield `volume "${name}" (Projected) has no sources provided`;
  }
  yield* overlaps(sources.flatMap(projectedFiles), `"${name}" (Projected)`);
}

export function* volumeWarnings(volumes: readonly Volume[], path: FieldPath): Iterable<string> {
  for (const [i, volume] of volumes.entries()) {
    for (const [name, message] of Object.entries(oldVolumes)) {
      if (volume[name as keyof typeof oldVolumes]) yield `${path.index(i).child(name)}: ${message}`;
    }
    const claim = volume.ephemeral?.volumeClaimTemplate;
    const claimPath = path.index(i).child('ephemeral', 'volumeClaimTemplate', 'spec');
    if (claim) yield* claimSpecWarnings(claim.spec, claimPath);
  }
  for (const volume of volumes) yield* fileWarnings(volume);
}

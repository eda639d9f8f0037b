import type { Volume } from '@trireme/schema/types/core/v1';
import { namesOf, type PodCheck, plural, quoted, sortedSet } from '../pod-check.ts';

const allowedTypes = new Set([
  'configMap',
  'csi',
  'downwardAPI',
  'emptyDir',
  'ephemeral',
  'image',
  'persistentVolumeClaim',
  'projected',
  'secret',
]);

export const restrictedVolumes: PodCheck = ({ spec }) => {
  const volumes = (spec.volumes ?? []).filter((volume) => !allowedTypes.has(typeOf(volume)));
  if (volumes.length === 0) return undefined;
  const types = sortedSet(volumes.map(typeOf));
  const names = namesOf(volumes);
  const verb = names.length === 1 ? 'uses' : 'use';
  const typesText = `${plural('restricted volume type', types)} ${quoted(types)}`;
  return {
    reason: 'restricted volume types',
    detail: `${plural('volume', names)} ${quoted(names)} ${verb} ${typesText}`,
  };
};

/** The name of the field that holds the volume's source. */
function typeOf(volume: Volume): string {
  return Object.entries(volume).find(([key, source]) => key !== 'name' && source !== undefined)?.[0] ?? 'unknown';
}

import type { StorageClass } from '@trireme/schema/types/storage/v1';

/** The second annotation is that of older clients. */
const annotations = [
  'storageclass.kubernetes.io/is-default-class',
  'storageclass.beta.kubernetes.io/is-default-class',
] as const;

/** True for a class that claims without a class get. */
export function isDefaultStorageClass({ metadata }: Pick<StorageClass, 'metadata'>): boolean {
  return annotations.some((name) => metadata.annotations?.[name] === 'true');
}

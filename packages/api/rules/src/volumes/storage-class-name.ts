import type { ApiObject } from '@trireme/schema';
import type { StorageClass } from '@trireme/schema/types/storage/v1';

/** The second annotation is that of older clients. */
const annotations = [
  'storageclass.kubernetes.io/is-default-class',
  'storageclass.beta.kubernetes.io/is-default-class',
] as const;

/** An annotation that older clients set in place of the field. */
export const betaClassAnnotation = 'volume.beta.kubernetes.io/storage-class';

type WithClass = ApiObject & { readonly spec?: { readonly storageClassName?: string | undefined } | undefined };

/** The storage class that a volume or a claim names. Undefined if it names none; '' is a choice too. */
export function storageClassName({ metadata, spec }: WithClass): string | undefined {
  return metadata.annotations?.[betaClassAnnotation] ?? spec?.storageClassName;
}

/** True for a class that claims without a class get. */
export function isDefaultStorageClass({ metadata }: Pick<StorageClass, 'metadata'>): boolean {
  return annotations.some((name) => metadata.annotations?.[name] === 'true');
}

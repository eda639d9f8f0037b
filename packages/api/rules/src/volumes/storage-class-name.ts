import type { ApiObject } from '@trireme/schema';

/** An annotation that older clients set in place of the field. */
export const betaClassAnnotation = 'volume.beta.kubernetes.io/storage-class';

type WithClass = ApiObject & { readonly spec?: { readonly storageClassName?: string | undefined } | undefined };

/** The storage class that a volume or a claim names. Undefined if it names none; '' is a choice too. */
export function storageClassName({ metadata, spec }: WithClass): string | undefined {
  return metadata.annotations?.[betaClassAnnotation] ?? spec?.storageClassName;
}

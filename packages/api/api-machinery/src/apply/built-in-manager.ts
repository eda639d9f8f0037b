import type { ApiObject } from '@trireme/schema';

/** The field manager of the CustomResourceDefinitions that a cluster creates itself. Any apply takes its fields without a conflict. */
export const builtInManager = 'gateway-definitions-controller';

/** True until another manager writes the versions of a definition that the cluster has created. */
export function isBuiltInDefinition({ metadata }: ApiObject): boolean {
  const owners = (metadata.managedFields ?? []).filter(({ fieldsV1 }) => {
    const { 'f:spec': spec = {} } = (fieldsV1 ?? {}) as { readonly 'f:spec'?: object };
    return 'f:versions' in spec;
  });
  return owners.length > 0 && owners.every(({ manager }) => manager === builtInManager);
}

import { containersOf } from '@trireme/rules/pods';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import * as api from '@trireme/schema/resources';
import type { Container, KeyToPath, PodSpec } from '@trireme/schema/types/core/v1';
import { distinct, type Finding } from '../finding.ts';
import { keyNotFound, keysOf, missingKey, missingObject } from '../missing.ts';
import { collect, get, type Reading } from '../reads.ts';

interface Need {
  readonly ref: ResourceRef<ApiObject>;
  readonly name: string | undefined;
  readonly keys?: readonly string[];
  readonly optional?: boolean | undefined;
}

/** The objects and keys without which a pod of this specification cannot start, as far as they are missing. */
export function* brokenNeeds(spec: PodSpec, namespace: string | undefined): Reading<readonly Finding[]> {
  const missing = yield* collect(needsOf(spec), function* ({ ref, name, keys = [], optional }) {
    if (!name || optional) return [];
    const place = ref.namespaced ? namespace : undefined;
    const object = yield* get(ref, name, place);
    if (object === 'absent') return [yield* missingObject(ref, name, place)];
    return object ? keys.flatMap((key) => missingKey(object, key)) : [];
  });
  const subPaths = yield* collect(containersOf(spec), (container) => missingSubPaths(spec, container, namespace));
  return distinct([...missing, ...subPaths]);
}

function needsOf(spec: PodSpec): readonly Need[] {
  const keysIn = (items: readonly KeyToPath[] = []) => items.map(({ key }) => key);
  const sources = (spec.volumes ?? []).flatMap(({ configMap, secret, projected }) => [
    { configMap, secret: secret && { ...secret, name: secret.secretName } },
    ...(projected?.sources ?? []),
  ]);
  return [
    { ref: api.serviceaccounts, name: spec.serviceAccountName },
    { ref: api.priorityclasses, name: spec.priorityClassName },
    { ref: api.runtimeclasses, name: spec.runtimeClassName },
    ...(spec.volumes ?? []).map((volume) => ({
      ref: api.persistentvolumeclaims,
      name: volume.persistentVolumeClaim?.claimName,
    })),
    ...(spec.resourceClaims ?? []).flatMap(({ resourceClaimName, resourceClaimTemplateName }) => [
      { ref: api.resourceclaims, name: resourceClaimName },
      { ref: api.resourceclaimtemplates, name: resourceClaimTemplateName },
    ]),
    ...sources.flatMap(({ configMap, secret }) => [
      { ref: api.configmaps, name: configMap?.name, optional: configMap?.optional, keys: keysIn(configMap?.items) },
      { ref: api.secrets, name: secret?.name, optional: secret?.optional, keys: keysIn(secret?.items) },
    ]),
    ...containersOf(spec).flatMap(({ env = [], envFrom = [] }) => [
      ...envFrom.flatMap(({ configMapRef, secretRef }) => [
        { ref: api.configmaps, name: configMapRef?.name, optional: configMapRef?.optional },
        { ref: api.secrets, name: secretRef?.name, optional: secretRef?.optional },
      ]),
      ...env.flatMap(({ valueFrom: { configMapKeyRef: map, secretKeyRef: secret } = {} }) => [
        { ref: api.configmaps, name: map?.name, optional: map?.optional, keys: [map?.key ?? ''] },
        { ref: api.secrets, name: secret?.name, optional: secret?.optional, keys: [secret?.key ?? ''] },
      ]),
    ]),
  ];
}

/** For a subPath that its ConfigMap or Secret lacks, the kubelet mounts an empty directory, and reports nothing. */
export function missingSubPaths(
  { volumes = [] }: PodSpec,
  { volumeMounts = [] }: Container,
  namespace: string | undefined,
): Reading<readonly Finding[]> {
  return collect(volumeMounts, function* ({ name, subPath, mountPath }) {
    const { configMap, secret } = volumes.find((volume) => volume.name === name) ?? {};
    const [source, sourceName] = [configMap ?? secret, configMap?.name ?? secret?.secretName];
    if (!subPath || !sourceName || source?.optional) return [];
    const object = yield* get<ApiObject>(configMap ? api.configmaps : api.secrets, sourceName, namespace);
    if (typeof object !== 'object') return [];
    const paths = source?.items?.map(({ path }) => path) ?? keysOf(object);
    if (!paths || paths.some((path) => `${path}/`.startsWith(`${subPath}/`))) return [];
    const next = `Correct the subPath "${subPath}" of the mount at ${mountPath}. It names no file of the volume, so an empty directory is mounted.`;
    return [keyNotFound(object, subPath, next)];
  });
}

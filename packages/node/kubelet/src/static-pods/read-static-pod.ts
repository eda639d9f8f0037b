import { aggregateFieldErrors, fieldPath, validateObjectMeta } from '@trireme/api-machinery';
import { type Bytes, messageOf } from '@trireme/base';
import { builtinKinds } from '@trireme/kinds';
import { apiObjectReference, mirrorPodAnnotation } from '@trireme/rules/pods';
import { builtinTypes, contentHash, decodeObject, formatJson, readTypeMeta } from '@trireme/schema';
import type { Pod, Toleration } from '@trireme/schema/types/core/v1';
import { readConfigurationText } from '@trireme/schema/yaml';

/** A pod from a file of the node, or the reason why the file has none. */
export type StaticPodFile = { readonly pod: Pod } | { readonly problem: string };

export interface StaticPodPlace {
  /** The full path of the file. */
  readonly path: string;
  readonly nodeName: string;
}

const hashAnnotation = 'kubernetes.io/config.hash';
const sourceAnnotation = 'kubernetes.io/config.source';

export function isStaticPod({ metadata }: Pod): boolean {
  return metadata.annotations?.[sourceAnnotation] === 'file';
}

/** Node problems do not evict a static pod, because no other node can run it. */
const tolerateAll: Toleration = { operator: 'Exists', effect: 'NoExecute' };

/**
 * Reads a pod from a YAML or JSON text, with upstream's name, annotations and rules. Its uid follows from the content and the
 * place, so that a restarted kubelet recognizes its containers and a changed file gives a new pod.
 * https://kubernetes.io/docs/tasks/configure-pod-container/static-pod/
 */
export function readStaticPod(content: Bytes, { path, nodeName }: StaticPodPlace): StaticPodFile {
  try {
    return readConfigurationText(content, ({ value }) => {
      const { apiVersion, kind } = readTypeMeta(value);
      if (apiVersion !== 'v1' || kind !== 'Pod')
        throw new Error(`it has the kind "${kind}" of "${apiVersion}", but only a Pod of v1 can be static`);
      const decoded = decodeObject(builtinTypes, 'api.core.v1.Pod', value).value as unknown as Pod;
      const uid = contentHash(formatJson([nodeName, path, decoded])).toLowerCase();
      const pod = completed(decoded, uid, nodeName);
      const problem = problemOf(pod);
      if (problem !== undefined) throw new Error(problem);
      return { pod };
    });
  } catch (error) {
    return { problem: messageOf(error) };
  }
}

const podKind = builtinKinds.find(({ ref }) => ref.group === '' && ref.kind === 'Pod');

function completed({ metadata, spec, status: _none, ...rest }: Pod, uid: string, nodeName: string): Pod {
  const annotations = {
    ...metadata?.annotations,
    [hashAnnotation]: uid,
    [sourceAnnotation]: 'file',
    [mirrorPodAnnotation]: uid,
  };
  const pod: Pod = {
    ...rest,
    metadata: {
      ...metadata,
      name: metadata?.name ? `${metadata.name}-${nodeName}` : '',
      namespace: metadata?.namespace || 'default',
      uid,
      annotations,
    },
    spec: { ...spec, nodeName, tolerations: [...(spec?.tolerations ?? []), tolerateAll] },
  };
  const defaulted = (podKind?.defaults(pod) ?? pod) as Pod;
  // The mirror pod gets these defaults at its creation.
  const { resources } = ((podKind?.prepareForCreate?.(defaulted) ?? defaulted) as Pod).spec;
  return resources ? { ...defaulted, spec: { ...defaulted.spec, resources } } : defaulted;
}

function problemOf(pod: Pod): string | undefined {
  const rules = { namespaced: true, nameRule: 'dns-subdomain', path: fieldPath('metadata') } as const;
  const errors = [
    ...validateObjectMeta(pod.metadata, rules),
    ...(podKind?.validateCreate?.(pod) ?? []),
    ...(podKind?.validate(pod) ?? []),
  ];
  if (errors.length > 0) return `invalid pod: ${aggregateFieldErrors(errors)}`;
  const reference = apiObjectReference(pod);
  return reference && `static pods may not reference ${reference}`;
}

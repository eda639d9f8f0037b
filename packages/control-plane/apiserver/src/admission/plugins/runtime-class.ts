import { canonicalQuantity, semanticEqual, statusErrors } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';
import { pods, runtimeclasses } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { RuntimeClass } from '@trireme/schema/types/node/v1';
import type { ObjectStore } from '../../store/object-store.ts';
import type { AdmissionPlugin } from '../admission.ts';
import { writesOf } from '../admission.ts';

type Amounts = Readonly<Record<string, string>>;

/** Adds the overhead and the scheduling constraints of its RuntimeClass to a pod. */
export function runtimeClassAdmission(store: ObjectStore): AdmissionPlugin {
  return {
    name: 'RuntimeClass',
    handles: writesOf(pods, 'CREATE'),
    async mutate({ object }) {
      const pod = object as Pod;
      const name = pod.spec.runtimeClassName;
      if (!name && !pod.spec.overhead) return object;
      const found = name
        ? (store.cached(runtimeclasses, undefined, name) ?? (await store.read(runtimeclasses, undefined, name)))
        : undefined;
      if (name && !found) throw refused(pod, `pod rejected: RuntimeClass ${JSON.stringify(name)} not found`);
      const chosen = found?.object as RuntimeClass | undefined;
      return withScheduling(withOverhead(pod, chosen), chosen) as ApiObject;
    },
  };
}

function refused(pod: Pod, why: string): Error {
  return statusErrors.forbidden(pods, pod.metadata.name ?? '', why);
}

function withOverhead(pod: Pod, chosen: RuntimeClass | undefined): Pod {
  const given = pod.spec.overhead;
  const overhead = chosen?.overhead?.podFixed;
  if (!overhead) {
    if (!given) return pod;
    throw refused(pod, 'pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead');
  }
  if (given && !semanticEqual(canonical(given), canonical(overhead))) {
    throw refused(pod, "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead");
  }
  return { ...pod, spec: { ...pod.spec, overhead } };
}

function canonical(amounts: Amounts): Amounts {
  return Object.fromEntries(Object.entries(amounts).map(([name, amount]) => [name, canonicalQuantity(amount)]));
}

function withScheduling(pod: Pod, chosen: RuntimeClass | undefined): Pod {
  if (!chosen?.scheduling) return pod;
  const { nodeSelector = {}, tolerations = [] } = chosen.scheduling;
  const own = pod.spec.nodeSelector ?? {};
  for (const [key, value] of Object.entries(nodeSelector)) {
    if ((getOwn(own, key) ?? value) === value) continue;
    const [theirs, its] = [`runtimeClass.scheduling.nodeSelector[${key}]`, `pod.spec.nodeSelector[${key}]`];
    throw refused(pod, `conflict: ${theirs} = ${value}; ${its} = ${getOwn(own, key)}`);
  }
  const present = pod.spec.tolerations ?? [];
  const added = tolerations.filter((toleration) => !present.some((other) => semanticEqual(other, toleration)));
  const selector = { ...own, ...nodeSelector };
  return {
    ...pod,
    spec: {
      ...pod.spec,
      ...(Object.keys(selector).length > 0 && { nodeSelector: selector }),
      tolerations: [...present, ...added],
    },
  };
}

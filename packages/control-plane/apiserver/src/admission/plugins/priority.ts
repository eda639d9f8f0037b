import { statusErrors } from '@trireme/api-machinery';
import { systemPriorityClasses } from '@trireme/kinds';
import type { ApiObject } from '@trireme/schema';
import { pods, priorityclasses } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { PriorityClass } from '@trireme/schema/types/scheduling/v1';
import { resourcePrefix } from '../../store/keys.ts';
import type { ObjectStore } from '../../store/object-store.ts';
import type { AdmissionPlugin, AdmissionRequest } from '../admission.ts';
import { writesOf } from '../admission.ts';

const writesPod = writesOf(pods, 'CREATE', 'UPDATE');
const writesClass = writesOf(priorityclasses, 'CREATE', 'UPDATE', 'DELETE');

/** Sets the priority of pods from their PriorityClass, and validates PriorityClasses. */
export function priorityAdmission(store: ObjectStore): AdmissionPlugin {
  return {
    name: 'Priority',
    handles: (request) => writesPod(request) || writesClass(request),
    async mutate(request) {
      if (!writesPod(request)) return request.object;
      const pod = request.object as Pod;
      return (request.old ? withPriorityOf(request.old as Pod, pod) : await withClass(store, pod)) as ApiObject;
    },
    async validate(request) {
      if (writesClass(request)) validateClass(store, request);
    },
  };
}

/**
 * Keeps the values that admission added to the pod. A client that updates a pod from its own manifest leaves them out.
 */
function withPriorityOf(old: Pod, pod: Pod): Pod {
  const priority = pod.spec.priority ?? old.spec.priority;
  const preemptionPolicy = pod.spec.preemptionPolicy ?? old.spec.preemptionPolicy;
  if (priority === pod.spec.priority && preemptionPolicy === pod.spec.preemptionPolicy) return pod;
  return { ...pod, spec: { ...pod.spec, priority, preemptionPolicy } };
}

async function withClass(store: ObjectStore, pod: Pod): Promise<Pod> {
  const name = pod.metadata.name ?? '';
  const chosen = pod.spec.priorityClassName
    ? await classNamed(store, pod.spec.priorityClassName, name)
    : defaultClass(store);
  const priority = chosen?.value ?? 0;
  if (pod.spec.priority !== undefined && pod.spec.priority !== priority) {
    const why = `the integer value of priority (${pod.spec.priority}) must not be provided in pod spec; priority admission controller computed ${priority} from the given PriorityClass name`;
    throw statusErrors.forbidden(pods, name, why);
  }
  const policy = chosen ? chosen.preemptionPolicy : 'PreemptLowerPriority';
  if (policy !== undefined && pod.spec.preemptionPolicy !== undefined && pod.spec.preemptionPolicy !== policy) {
    const why = `the string value of PreemptionPolicy (${pod.spec.preemptionPolicy}) must not be provided in pod spec; priority admission controller computed ${policy} from the given PriorityClass name`;
    throw statusErrors.forbidden(pods, name, why);
  }
  const spec = {
    ...pod.spec,
    ...(chosen?.metadata.name && { priorityClassName: chosen.metadata.name }),
    priority,
    preemptionPolicy: policy ?? pod.spec.preemptionPolicy ?? 'PreemptLowerPriority',
  };
  return { ...pod, spec };
}

async function classNamed(store: ObjectStore, name: string, podName: string): Promise<PriorityClass> {
  const found = store.cached(priorityclasses, undefined, name) ?? (await store.read(priorityclasses, undefined, name));
  if (!found) throw statusErrors.forbidden(pods, podName, `no PriorityClass with name ${name} was found`);
  return found.object as PriorityClass;
}

/** The default class. If several are marked as default, the one with the lowest priority. */
function defaultClass(store: ObjectStore): PriorityClass | undefined {
  const all = store.feed.cache(priorityclasses).list(resourcePrefix(priorityclasses));
  const defaults = all.map(({ object }) => object as PriorityClass).filter(({ globalDefault }) => globalDefault);
  return defaults.sort((a, b) => (a.value ?? 0) - (b.value ?? 0))[0];
}

function validateClass(store: ObjectStore, { operation, name, object }: AdmissionRequest): void {
  if (operation === 'DELETE') {
    if (!systemPriorityClasses.some(({ metadata }) => metadata.name === name)) return;
    throw statusErrors.forbidden(priorityclasses, name, 'this is a system priority class and cannot be deleted');
  }
  if (!(object as PriorityClass | undefined)?.globalDefault) return;
  const present = defaultClass(store)?.metadata.name;
  if (present === undefined || (operation === 'UPDATE' && present === name)) return;
  const why = `PriorityClass ${present} is already marked as default. Only one default can exist`;
  throw statusErrors.forbidden(priorityclasses, name, why);
}

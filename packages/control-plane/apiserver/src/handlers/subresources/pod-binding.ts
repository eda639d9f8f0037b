import { setCondition, statusErrors, timeText, withAnnotations, withLabels } from '@trireme/api-machinery';
import { extendShared } from '@trireme/base';
import { type Kind, validateBindingRequest } from '@trireme/kinds';
import type { ApiObject } from '@trireme/schema';
import { pods } from '@trireme/schema/resources';
import type { Binding, Pod, PodCondition } from '@trireme/schema/types/core/v1';
import type { RequestContext } from '../../request/context.ts';
import type { WriteOptions } from '../../request/write-options.ts';
import type { ServerCore } from '../../server-core.ts';
import { actionEndpoint, successStatus } from '../action-endpoint.ts';
import type { Endpoint } from '../endpoint.ts';
import { writeContextOf } from '../write-context.ts';

type BindingDeps = Pick<ServerCore, 'catalogue' | 'registry' | 'time' | 'types'>;

const gvk = { group: '', version: 'v1', kind: 'Binding' };
const core1 = { group: '', version: 'v1', gvk, namespaced: true };

/** The resource in upstream's errors for bindings. */
const podBinding = { group: '', resource: 'pods/binding' };

/** Schedulers assign a pod to a node through pods/<name>/binding, or through the older resource bindings. */
export function bindingEndpoints(core: BindingDeps): readonly Endpoint[] {
  const perform = (binding: Binding, context: RequestContext, options: WriteOptions): Promise<object> =>
    bind(core, binding, context, options);
  const admittedAs = (): Kind | undefined => {
    const kind = core.catalogue.find(pods);
    return kind && { ...kind, ref: { ...kind.ref, ...gvk, resource: 'bindings' } };
  };
  return [
    actionEndpoint<Binding>(core, { ...core1, resource: 'pods', subresource: 'binding', check, perform }),
    actionEndpoint<Binding>(core, { ...core1, resource: 'bindings', admittedAs, check, perform }),
  ];
}

function check(binding: Binding, { info }: RequestContext): void {
  const name = binding.metadata?.name || info.name;
  if (info.name && info.name !== name)
    throw statusErrors.badRequest('name in URL does not match name in Binding object');
  const errors = validateBindingRequest(binding);
  if (errors.length > 0) throw statusErrors.invalid(gvk, name, errors);
}

async function bind(
  core: BindingDeps,
  binding: Binding,
  context: RequestContext,
  options: WriteOptions,
): Promise<object> {
  const kind = core.catalogue.find(pods);
  const name = context.info.name || binding.metadata?.name || '';
  if (!kind) throw statusErrors.notFound(pods, name);
  await core.registry.update({
    kind,
    namespace: context.info.namespace,
    name,
    subresource: 'binding',
    context: writeContextOf(context, options),
    trusted: true,
    // As upstream, a binding does not make the client a field manager.
    tracked: true,
    skipsAdmission: 'all',
    change: (current) => bound(current as Pod, binding, core.time.now()) as ApiObject,
  });
  return successStatus;
}

function bound(pod: Pod, binding: Binding, nowMs: number): Pod {
  const { name = '', uid, resourceVersion } = binding.metadata ?? {};
  const podName = pod.metadata.name ?? name;
  if (uid && uid !== pod.metadata.uid) {
    const message = `Precondition failed: UID in precondition: ${uid}, UID in object meta: ${pod.metadata.uid}`;
    throw statusErrors.conflict(pods, podName, message);
  }
  if (resourceVersion && resourceVersion !== pod.metadata.resourceVersion)
    throw statusErrors.staleObject(pods, podName);
  if (pod.metadata.deletionTimestamp) {
    throw statusErrors.conflict(podBinding, podName, `pod ${podName} is being deleted, cannot be assigned to a host`);
  }
  if (pod.spec.nodeName) {
    throw statusErrors.conflict(
      podBinding,
      podName,
      `pod ${podName} is already assigned to node "${pod.spec.nodeName}"`,
    );
  }
  if ((pod.spec.schedulingGates?.length ?? 0) > 0) {
    throw statusErrors.conflict(podBinding, podName, `pod ${podName} has non-empty .spec.schedulingGates`);
  }
  const scheduled: PodCondition = { type: 'PodScheduled', status: 'True', lastTransitionTime: timeText(nowMs) };
  const { labels = {}, annotations = {} } = binding.metadata ?? {};
  // Upstream clears the nomination, which only reserves resources until the pod is bound.
  const { nominatedNodeName: _, ...status } = pod.status ?? {};
  return {
    ...withLabels(withAnnotations(pod, annotations), labels),
    spec: extendShared(pod.spec, { nodeName: binding.target.name ?? '' }),
    status: { ...status, conditions: setCondition(status.conditions ?? [], scheduled, timeText(nowMs)) },
  };
}

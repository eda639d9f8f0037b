import { joinObjectKey, setCondition, splitObjectKey, timeText } from '@trireme/api-machinery';
import { claimNamesOf, isPodTerminal } from '@trireme/rules/pods';
import { persistentvolumeclaims, pods } from '@trireme/schema/resources';
import { updateStatusAction } from '../actions.ts';
import { type Controller, nothing, watchFacts, watchSelf } from '../controller.ts';

const used = { status: 'False', reason: 'PodUsingPVC', message: 'A pod is currently referencing this PVC' };
const unused = { status: 'True', reason: 'NoPodsUsingPVC', message: 'No pods are currently referencing this PVC' };

/** Keeps the condition Unused of bound claims. Its time tells since when no pod needs a volume. */
export function createUnusedClaimController(): Controller {
  return {
    name: 'pvc-unused',
    reads: [persistentvolumeclaims, pods],
    watches: [
      watchSelf(persistentvolumeclaims),
      watchFacts(pods, isPodTerminal, (pod) =>
        claimNamesOf(pod).map((name) => joinObjectKey(pod.metadata.namespace, name)),
      ),
    ],
    reconcile(key, view, nowMs) {
      const { namespace, name } = splitObjectKey(key);
      const claim = view.get(persistentvolumeclaims, name, namespace);
      if (claim?.status?.phase !== 'Bound' || claim.metadata.deletionTimestamp) return nothing;
      const isUsed = view.list(pods, namespace).some((pod) => !isPodTerminal(pod) && claimNamesOf(pod).includes(name));
      const condition = { type: 'Unused', ...(isUsed ? used : unused) };
      const before = claim.status.conditions;
      if (before?.some(({ type, status }) => type === condition.type && status === condition.status)) return nothing;
      const status = { ...claim.status, conditions: setCondition(before, condition, timeText(nowMs)) };
      return { actions: [updateStatusAction(persistentvolumeclaims, { ...claim, status })] };
    },
  };
}

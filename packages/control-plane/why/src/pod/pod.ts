import {
  getCondition,
  isConditionTrue,
  quantityAsNumber,
  tryParseQuantity,
  zeroQuantity,
} from '@trireme/api-machinery';
import { counted } from '@trireme/base';
import { containerStatusesOf, containersOf, isPodReady } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';
import { eventsOf } from '../events.ts';
import { claimSharers } from '../evidence/held-volume.ts';
import { type Finding, failing, ok, waiting } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { lostNodeOf } from '../kinds/node.ts';
import { volumesWithoutData } from '../kinds/volume.ts';
import type { Reading } from '../reads.ts';
import { listed, present, titleOf } from '../wording.ts';
import { containerProblem } from './container.ts';
import { missingReference } from './missing-reference.ts';
import { simulationNote } from './pod-container.ts';
import { exceededOwnLimit } from './pod-status.ts';
import { tryNodes } from './try-nodes.ts';
import { explainUnscheduled } from './unscheduled.ts';

export function* explainPod(pod: Pod, inquiry: Inquiry): Reading<Finding> {
  if (pod.status?.phase === 'Succeeded') return ok(pod, 'Completed', 'has completed');
  if (pod.status?.phase === 'Failed') {
    return (pod.status.reason ? undefined : yield* containerProblem(pod, inquiry)) ?? (yield* endedByCluster(pod));
  }
  if (!pod.spec.nodeName) return yield* explainUnscheduled(pod, inquiry);
  // Without a kubelet, the statuses of the containers are out of date.
  const causes = isPodReady(pod) ? [] : yield* lostNodeOf(pod);
  if (causes.length > 0) return failing(pod, 'NodeLost', 'is on a node that does not work', { causes });
  const unusable = isPodReady(pod) ? undefined : tinyLimit(pod);
  if (unusable) return unusable;
  // After a reboot of the node, the exits of the containers are no cause: the pod cannot be set up again.
  const hasNoSandbox = getCondition(pod.status?.conditions, 'PodReadyToStartContainers')?.status === 'False';
  const setUp = hasNoSandbox ? yield* starting(pod) : undefined;
  if (setUp?.state === 'failing') return setUp;
  const problem = yield* containerProblem(pod, inquiry);
  if (problem) return problem;
  if (isPodReady(pod)) return yield* ready(pod, inquiry);
  return pod.status?.phase === 'Running' ? (heldOpen(pod) ?? notReady(pod)) : (setUp ?? (yield* starting(pod)));
}

function* ready(pod: Pod, inquiry: Inquiry): Reading<Finding> {
  const restarts = containerStatusesOf(pod).flatMap(({ name, restartCount, lastState }) => {
    const { finishedAt, reason, exitCode } = lastState?.terminated ?? {};
    return present(
      finishedAt &&
        `container "${name}": ${counted(restartCount, 'restart')}, the last at ${finishedAt} (${reason}, code ${exitCode})`,
    );
  });
  const nodes = inquiry.isSubject && !inquiry.isScan ? yield* tryNodes(pod, inquiry) : undefined;
  const isSimulated = simulationNote(containerStatusesOf(pod)).length > 0;
  const details = present(...restarts, isSimulated && 'its node is simulated, so no real program runs');
  return ok(pod, 'Ready', `is ready on ${pod.spec.nodeName}`, { details, nodes });
}

/** No container starts with less. */
const leastMemoryBytes = 2 ** 20;

/** A wrong unit shows up as any failure of the runtime. */
function tinyLimit(pod: Pod): Finding | undefined {
  const limit = [pod.spec, ...containersOf(pod.spec)]
    .flatMap(({ resources }) => resources?.limits?.memory ?? [])
    .find((text) => {
      const bytes = quantityAsNumber(tryParseQuantity(text) ?? zeroQuantity);
      return bytes > 0 && bytes < leastMemoryBytes;
    });
  if (!limit) return undefined;
  return failing(pod, 'MemoryLimitTooLow', `cannot start with a memory limit of ${limit}, which is less than 1Mi`, {
    next: 'Correct the unit: Mi means mebibytes, m means thousandths of a byte, and a bare number means bytes.',
  });
}

/** A finding if some containers have done their work, and others keep the pod from ending. */
function heldOpen(pod: Pod): Finding | undefined {
  const statuses = pod.status?.containerStatuses ?? [];
  const namesOf = (all: typeof statuses): string => listed(all.map(({ name }) => `"${name}"`));
  const [ended, running] = [
    statuses.filter(({ state }) => state?.terminated?.exitCode === 0),
    statuses.filter(({ state }) => state?.running),
  ];
  if (pod.spec.restartPolicy === 'Always' || ended.length === 0 || running.length === 0) return undefined;
  return waiting(
    pod,
    'ContainerStillRuns',
    `does not end: its container ${namesOf(ended)} has completed, but ${namesOf(running)} still runs`,
    {
      next: 'Move a sidecar to initContainers and give it restartPolicy: Always. The kubelet then stops it after the other containers.',
    },
  );
}

function notReady(pod: Pod): Finding {
  const conditions = pod.status?.conditions;
  const gates = (pod.spec.readinessGates ?? [])
    .map(({ conditionType }) => conditionType)
    .filter((type) => !isConditionTrue(conditions, type));
  if (gates.length === 0)
    return waiting(pod, 'NotReady', 'is not ready', { details: present(getCondition(conditions, 'Ready')?.message) });
  return waiting(pod, 'ReadinessGate', `waits for its readiness gates: ${listed(gates)}`, {
    next: 'Check the controller that sets these conditions.',
  });
}

const volumeEvents = ['FailedMount', 'FailedMapVolume', 'FailedAttachVolume'];
const sandboxEvents = ['FailedCreatePodContainer', 'FailedCreatePodSandBox', 'NetworkNotReady'];
const claimEvent = 'FailedPrepareDynamicResources';

/** Until the sandbox has containers, only events tell what the kubelet does. */
function* starting(pod: Pod): Reading<Finding> {
  const { nodeName } = pod.spec;
  const steps = [...volumeEvents, ...sandboxEvents, claimEvent, 'Pulling', 'Pulled'];
  const { reason = '', message = '' } =
    (yield* eventsOf(pod)).find((event) => steps.includes(event.reason ?? '')) ?? {};
  const details = present(message);
  if (volumeEvents.includes(reason)) {
    const causes = yield* volumesWithoutData(pod);
    if (causes.length > 0) return failing(pod, 'MountFailed', 'cannot mount a volume', { details, causes });
    const holders = (yield* claimSharers(pod)).map(
      ({ other, claim }) => `${titleOf(other)} on ${other.spec.nodeName} has the claim ${claim}`,
    );
    return failing(pod, 'MountFailed', 'cannot mount a volume', {
      details: [...details, ...holders],
      causes: yield* missingReference(pod, message),
      next: message.includes('Multi-Attach')
        ? 'The volume can be on one node at a time. Stop the pod that has it, and give a Deployment the strategy Recreate.'
        : `Correct the volume, or make it available on ${nodeName}. The kubelet keeps trying.`,
    });
  }
  if (reason === claimEvent) {
    return failing(pod, 'DevicesNotPrepared', `does not get its devices on ${nodeName}`, {
      details,
      next: message.includes('not allowed to use')
        ? 'Only the scheduler allocates devices. Replace spec.nodeName by a nodeSelector.'
        : `Check that the DRA driver runs on ${nodeName}, and read its log. The kubelet keeps trying.`,
    });
  }
  if (!sandboxEvents.includes(reason)) return waiting(pod, 'Starting', `is starting on ${nodeName}`, { details });
  return failing(pod, 'SandboxFailed', 'gets no sandbox', {
    details,
    next: `Check the container runtime and the pod network of ${nodeName}.`,
  });
}

/** The kubelet gives its reason in the status. Controllers and the scheduler give theirs in the condition DisruptionTarget. */
function* endedByCluster(pod: Pod): Reading<Finding> {
  const disruption = getCondition(pod.status?.conditions, 'DisruptionTarget');
  const { reason = disruption?.reason ?? 'Failed', message = disruption?.message ?? '' } = pod.status ?? {};
  const { nodeName, activeDeadlineSeconds } = pod.spec;
  const details = present(message);
  if (reason === 'DeadlineExceeded') {
    return failing(pod, reason, `ran longer than its deadline of ${activeDeadlineSeconds} s`, {
      next: 'Raise activeDeadlineSeconds.',
    });
  }
  if (reason !== 'Evicted') {
    return failing(pod, 'PodFailed', `has failed (${reason})`, {
      details,
      causes: yield* lostNodeOf(pod),
      next: 'A failed pod never starts again. Remove the cause, and replace the pod.',
    });
  }
  return exceededOwnLimit(pod)
    ? failing(pod, 'StorageLimitExceeded', 'was evicted because it wrote more than its limit', {
        details,
        next: 'Raise the sizeLimit of the volume or the limit of ephemeral-storage, or write less.',
      })
    : failing(pod, reason, `was evicted from ${nodeName}`, {
        details,
        next: `Free this resource on ${nodeName}. Pods that use less than they request are evicted last.`,
      });
}

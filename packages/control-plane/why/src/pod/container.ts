import { parseTime } from '@trireme/api-machinery';
import { isSidecar } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';
import { changesAtOnset, isUnexplained } from '../evidence/changes.ts';
import { variableNotes } from '../evidence/odd-values.ts';
import { type Finding, failing, waiting, withDetails } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { volumesWithoutData } from '../kinds/volume.ts';
import { listenersOf, logTail, type Reading } from '../reads.ts';
import { kubectlOn, present } from '../wording.ts';
import { diagnose } from './diagnose.ts';
import { explainExit, startFailure } from './exit.ts';
import { imageProblem } from './image.ts';
import { shownLog } from './log-lines.ts';
import { missingReference } from './missing-reference.ts';
import { type PodContainer, simulationNote, suspectsOf } from './pod-container.ts';
import { restartedLately } from './pod-status.ts';
import { awaitedProbe } from './probes.ts';

/** The first failing container, or else the first container that the pod waits for. */
export function* containerProblem(pod: Pod, inquiry: Inquiry): Reading<Finding | undefined> {
  let awaited: Finding | undefined;
  for (const container of suspectsOf(pod)) {
    const found = yield* problemOf(container, inquiry);
    const finding =
      found && isUnexplained(found)
        ? withDetails(found, [...(yield* variableNotes(container)), ...(yield* changesAtOnset(container, inquiry))])
        : found;
    if (finding?.state === 'failing') return finding;
    awaited ??= finding;
  }
  return awaited;
}

function* problemOf(container: PodContainer, inquiry: Inquiry): Reading<Finding | undefined> {
  const { pod, spec, status, isInit, title } = container;
  const { running, terminated } = status.state ?? {};
  if (terminated) {
    const mayEnd = isInit || (spec.restartPolicy ?? pod.spec.restartPolicy) !== 'Always';
    return mayEnd && terminated.exitCode === 0 ? undefined : yield* explainExit(container, terminated, inquiry);
  }
  if (!running) return yield* notStarted(container, inquiry);
  const before = status.lastState?.terminated;
  if (before && restartedLately(status, inquiry.nowMs)) {
    // A run that has long outlived the one before has another trouble than that one had.
    const ranMs = (parseTime(before.finishedAt) ?? 0) - (parseTime(before.startedAt) ?? 0);
    const hasOutlived = inquiry.nowMs - (parseTime(running.startedAt) ?? 0) > 2 * ranMs + 30_000;
    const newer = hasOutlived && !status.ready ? yield* awaitedProbe(container, inquiry) : undefined;
    return newer?.state === 'failing' ? newer : yield* explainExit(container, before, inquiry);
  }
  if (!isInit) return status.ready ? undefined : yield* awaitedProbe(container, inquiry);
  const log = yield* logTail(pod, spec.name, false);
  return waiting(pod, 'Initializing', `waits for its ${title} to end`, {
    details: [...simulationNote([status]), ...shownLog(log)],
    causes: yield* diagnose(container, log, inquiry),
    next:
      (yield* listenersOf(pod))?.length && !pod.spec.initContainers?.some(isSidecar)
        ? 'It listens on a port, and a server never ends. To keep it running beside the other containers, give it restartPolicy: Always.'
        : 'If this takes too long, follow its log.',
    command: kubectlOn(pod, 'logs', '-c', spec.name, '-f'),
  });
}

function* notStarted(container: PodContainer, inquiry: Inquiry): Reading<Finding | undefined> {
  const { pod, status, title } = container;
  const { reason = '', message = '' } = status.state?.waiting ?? {};
  const before = status.lastState?.terminated;
  if (reason.includes('Image')) return yield* imageProblem(container, reason, message);
  if (reason === 'CreateContainerConfigError') {
    const volumes = yield* volumesWithoutData(pod);
    if (volumes.length > 0) return failing(pod, 'MountFailed', `cannot start its ${title} again`, { causes: volumes });
    const causes = yield* missingReference(pod, message);
    return failing(pod, 'ContainerConfigInvalid', `cannot create its ${title}`, {
      causes,
      details: present(causes.length === 0 && message),
      next: message.includes('runAsNonRoot')
        ? 'Set securityContext.runAsUser to a number other than 0, or use an image with such a user.'
        : 'Correct the container or the object that it names. The kubelet keeps trying.',
    });
  }
  if (reason.endsWith('Error')) return yield* startFailure(container, `${reason}: ${message}`, inquiry);
  return before && (yield* explainExit(container, before, inquiry));
}

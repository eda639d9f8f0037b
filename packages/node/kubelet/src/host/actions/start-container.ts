import { boundedSeconds } from '@trireme/api-machinery';
import { unlessAborted } from '@trireme/async';
import { fullImageName, hideSecrets, messageOf } from '@trireme/base';
import type { CancelSignal, ImageInfo, Time } from '@trireme/ports';
import type { Container, ImageVolumeSource, Pod } from '@trireme/schema/types/core/v1';
import { containerConfig } from '../../container/container-config.ts';
import { containerReference, findContainer, podUid } from '../../identity.ts';
import { containerLogLink, containerLogName, podLogDirectory } from '../../pod-paths.ts';
import { type ContainerNotes, oddVariables } from '../../records/container-notes.ts';
import { sandboxConfig } from '../../sandbox/sandbox-config.ts';
import { withoutWaiting } from '../../sync/memory.ts';
import { latestContainer, type ObservedPod } from '../../sync/observed.ts';
import type { StartContainer } from '../../sync/pod-action.ts';
import { afterFailedPull, afterFailedStart } from '../../sync/start-decision.ts';
import { ImageError, type ImagePuller, type ImageRequest, type PullEvent } from '../runtime/image-puller.ts';
import { type HookDeps, runHook } from './lifecycle-hook.ts';
import { type MemoryChange, unchanged } from './memory-change.ts';
import { type PrepareDeps, type PreparedContainer, prepareContainer, type StartFailure } from './prepare-container.ts';
import { failedPull, readPullSecrets } from './pull-secrets.ts';

export interface StartDeps extends HookDeps, PrepareDeps {
  readonly time: Time;
  readonly images: ImagePuller;
  readonly notes: ContainerNotes | undefined;
}

export interface StartInput {
  readonly pod: Pod;
  readonly observed: ObservedPod;
  readonly action: StartContainer;
  readonly signal: CancelSignal;
}

/** Upstream sets no limit for postStart hooks. This limit keeps a hook that hangs from blocking the pod for ever. */
const postStartTimeoutMs = 600_000;

/**
 * Pulls the image, creates and starts the container, and runs its postStart hook. A failure becomes the reason for waiting.
 */
export async function startContainer(deps: StartDeps, input: StartInput): Promise<MemoryChange> {
  const { pod, action, signal } = input;
  const container = findContainer(pod, action.name)?.container;
  if (!container) return unchanged;
  const event: PullEvent = (type, reason, message) =>
    deps.recorder.event(containerReference(pod, action.name), type, reason, message);
  // Awaited only for a pull or a private image.
  const secrets = readPullSecrets(deps, pod);
  const usedImageRef = latestContainer(input.observed, action.name)?.imageRef;
  let lastRequest: ImageRequest = container;
  const pullImage = (request: ImageRequest): Promise<ImageInfo> => {
    lastRequest = request;
    return deps.images.ensure(request, () => secrets, event, signal);
  };
  try {
    const image = await pullImage({ ...container, usedImageRef });
    const standIns = new Map<string, string>();
    for (const { reference = '', pullPolicy } of imageVolumesOf(pod, container)) {
      const volume = { name: container.name, image: reference, imagePullPolicy: pullPolicy };
      const { id, repoTags, repoDigests } = await pullImage(volume);
      const name = fullImageName(reference);
      if (![...repoTags, ...repoDigests].includes(name)) standIns.set(name, id);
    }
    if (signal.aborted) return unchanged;
    const failure = await createAndStart(deps, input, container, image, event, standIns);
    if (!failure) return (memory) => withoutWaiting(memory, action.name);
    reportFailure(event, failure);
    const nowMs = deps.time.now();
    return (memory) => afterFailedStart(memory, action.name, failure, nowMs);
  } catch (error) {
    if (!(error instanceof ImageError)) throw error;
    if (signal.aborted) return unchanged;
    const { code: reason, message } = error;
    event('Warning', 'Failed', `Error: ${reason}`);
    const nowMs = deps.time.now();
    if (reason !== 'ErrImagePull') return (memory) => afterFailedStart(memory, action.name, { reason, message }, nowMs);
    const pull = failedPull(lastRequest, await secrets);
    return (memory) => afterFailedPull(memory, action.name, pull, message, nowMs);
  }
}

function reportFailure(event: PullEvent, { reason, message }: StartFailure): void {
  if (reason === 'PostStartHookError') event('Warning', 'FailedPostStartHook', `PostStartHook failed: ${message}`);
  else event('Warning', 'Failed', `Error: ${message}`);
}

function imageVolumesOf({ spec }: Pod, { volumeMounts = [] }: Container): readonly ImageVolumeSource[] {
  return (spec.volumes ?? []).flatMap(({ name, image }) =>
    image && volumeMounts.some((mount) => mount.name === name) ? [image] : [],
  );
}

async function createAndStart(
  deps: StartDeps,
  input: StartInput,
  container: Container,
  image: ImageInfo,
  event: PullEvent,
  standIns: ReadonlyMap<string, string>,
): Promise<StartFailure | undefined> {
  const { runtime } = deps;
  const { pod, action, signal } = input;
  const prepared = await prepareContainer(deps, pod, action, container, image);
  if ('reason' in prepared) return prepared;
  deps.notes?.add(podUid(pod), { name: container.name, oddVariables: oddVariables(prepared.variables) });
  if (signal.aborted) return undefined;
  // The runtime does not know a stand-in by the name in the pod.
  const mounts = prepared.mounts.map((mount) => {
    const id = mount.image && standIns.get(fullImageName(mount.image.name));
    return mount.image && id ? { ...mount, image: { ...mount.image, name: id } } : mount;
  });
  let containerId: string;
  try {
    containerId = await createContainer(deps, input, container, image, { ...prepared, mounts });
  } catch (error) {
    return { reason: 'CreateContainerError', message: hideSecrets(messageOf(error), prepared.hidden) };
  }
  event('Normal', 'Created', `Created container: ${container.name}`);
  try {
    await runtime.startContainer(containerId);
  } catch (error) {
    return { reason: 'RunContainerError', message: hideSecrets(messageOf(error), prepared.hidden) };
  }
  event('Normal', 'Started', `Started container ${container.name}`);
  await linkLog(deps, pod, action, containerId);
  const hook = container.lifecycle?.postStart;
  if (!hook) return undefined;
  const target = { pod, containerId, container, podIp: action.podIps[0] ?? '' };
  // After an abort the next sync stops the container, which also ends the hook.
  const problem = await unlessAborted(runHook(deps, hook, target, postStartTimeoutMs, signal), signal);
  if (problem === undefined || signal.aborted) return undefined;
  const graceSeconds = boundedSeconds(pod.spec.terminationGracePeriodSeconds ?? 30);
  await unlessAborted(runtime.stopContainer(containerId, graceSeconds), signal);
  return { reason: 'PostStartHookError', message: hideSecrets(problem, prepared.hidden) };
}

/** Log collectors find the log by this link. The container runs also without the link. */
async function linkLog(
  { files, settings, logger }: StartDeps,
  pod: Pod,
  { name, restartCount }: StartContainer,
  id: string,
): Promise<void> {
  const log = `${podLogDirectory(settings, pod)}/${containerLogName(name, restartCount)}`;
  const link = containerLogLink(settings, pod.metadata, { name, id });
  await files.symlink(log, link).catch((error: unknown) => {
    logger.log('warn', 'linking the log of a container failed', { link, error: messageOf(error) });
  });
}

function createContainer(
  { runtime, settings }: StartDeps,
  { pod, observed, action }: StartInput,
  container: Container,
  image: ImageInfo,
  { isolation, hidden: _hidden, ...prepared }: PreparedContainer,
): Promise<string> {
  const targetContainerId = targetIdOf(pod, observed, action.name);
  const { restartCount, round, sandboxId } = action;
  const own = { pod, container, restartCount, round, image, ...prepared, users: isolation.users, targetContainerId };
  const attempt = observed.sandboxes.find(({ id }) => id === sandboxId)?.attempt ?? 0;
  const sandbox = sandboxConfig(pod, attempt, settings, isolation);
  return runtime.createContainer(sandboxId, containerConfig(own, settings), sandbox);
}

/** The container whose processes an ephemeral container sees. */
function targetIdOf({ spec }: Pod, observed: ObservedPod, name: string): string | undefined {
  const target = spec.ephemeralContainers?.find((entry) => entry.name === name)?.targetContainerName;
  return target ? latestContainer(observed, target)?.id : undefined;
}

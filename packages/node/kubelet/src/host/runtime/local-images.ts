import { withTimeout } from '@trireme/async';
import { fullImageName, hasCode } from '@trireme/base';
import type { CancelSignal, ContainerRuntime, ImageInfo, Timers } from '@trireme/ports';
import { pullPolicyOf } from '@trireme/rules/pods';
import { ImageError, type ImagePuller, type PullEvent } from './image-puller.ts';

/**
 * Images that the node builds itself, by full name, each with the full names of the official images that it stands in for. A
 * stand-in is never stored under an official name, so it cannot hide an image that is pulled or loaded later.
 */
export type LocalImages = Readonly<Record<string, readonly string[]>>;

export interface LocalImageDeps {
  readonly runtime: Pick<ContainerRuntime, 'imageStatus'>;
  readonly time: Timers;
}

/** A network that drops packets gives no error for a long time. The official images have a few megabytes. */
const pullWaitMs = 20_000;
/** A slow pull continues, so that the next container gets the official image. One that hangs must not block later pulls. */
const pullLimitMs = 120_000;

/** Adds local images to a puller. They are never pulled, and they stand in for an official image that cannot be pulled. */
export function withLocalImages(puller: ImagePuller, deps: LocalImageDeps, images: LocalImages): ImagePuller {
  // The puller reports a runtime that fails.
  const find = (name: string) => deps.runtime.imageStatus(name).catch(() => undefined);
  return {
    ...puller,
    async ensure(container, readSecrets, event, signal) {
      const name = fullImageName(container.image ?? '');
      if (Object.hasOwn(images, name)) {
        return puller.ensure({ ...container, imagePullPolicy: 'Never' }, readSecrets, event, signal);
      }
      const localName = Object.keys(images).find((each) => images[each]?.includes(name));
      const standIn = localName && !(await find(name)) ? await find(localName) : undefined;
      if (!standIn) return puller.ensure(container, readSecrets, event, signal);
      const pull: Pull = (heldEvent, ownSignal) => puller.ensure(container, readSecrets, heldEvent, ownSignal);
      const result =
        pullPolicyOf(container) === 'Never'
          ? 'its pull policy is Never'
          : await tryPull(pull, deps.time, event, signal);
      if (typeof result !== 'string') return result;
      const text = `Using the stand-in "${localName}", built from this machine's busybox, because image "${container.image}" cannot be pulled`;
      event('Warning', 'StandInImage', `${text}: ${result}`);
      return standIn;
    },
  };
}

type Pull = (event: PullEvent, signal: CancelSignal) => Promise<ImageInfo>;

/** Returns the image, or the reason why no registry could be reached. Throws if a registry refuses the pull. */
async function tryPull(pull: Pull, time: Timers, event: PullEvent, signal: CancelSignal): Promise<ImageInfo | string> {
  const controller = new AbortController();
  const cancel = (): void => controller.abort();
  const limit = time.after(pullLimitMs, cancel);
  signal.addEventListener('abort', cancel);
  // A pull that the stand-in replaces is no failure of the container, so warnings wait for the result.
  const warnings: Parameters<PullEvent>[] = [];
  const held: PullEvent = (...args) => (args[0] === 'Warning' ? void warnings.push(args) : event(...args));
  const pulling = pull(held, controller.signal).finally(() => limit.cancel());
  try {
    return await withTimeout(time, pullWaitMs, pulling, () => `the pull did not end within ${pullWaitMs / 1000}s`);
  } catch (error) {
    if (error instanceof ImageError && hasCode(error.cause, 'registry-unavailable')) return error.message;
    for (const warning of warnings) event(...warning);
    throw error;
  } finally {
    signal.removeEventListener('abort', cancel);
  }
}

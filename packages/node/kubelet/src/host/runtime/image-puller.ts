import { unlessAborted } from '@trireme/async';
import { CodedError, messageOf, withDefaultTag } from '@trireme/base';
import type { CancelSignal, ContainerRuntime, ImageInfo, Time } from '@trireme/ports';
import { pullPolicyOf } from '@trireme/rules/pods';
import type { Container, Secret } from '@trireme/schema/types/core/v1';
import { credentialsFor, type PullCredential } from '../../container/pull-credentials.ts';
import { durationText } from '../../sync/backoff.ts';
import type { PullRecords } from './pull-records.ts';

/** An image is not available. `code` is the reason in the container's status. */
export class ImageError extends CodedError<
  'ErrImagePull' | 'ErrImageNeverPull' | 'InvalidImageName' | 'ImageInspectError'
> {
  override readonly name = 'ImageError';
}

export type PullEvent = (type: 'Normal' | 'Warning', reason: string, message: string) => void;

export interface ImageRequest extends Pick<Container, 'name' | 'image' | 'imagePullPolicy'> {
  /** The image of the container's last run. It can restart with that image while its Secrets cannot be read. */
  readonly usedImageRef?: string | undefined;
}

type ReadSecrets = () => Promise<readonly Secret[]>;

/** Pulls images. Pods that need the same image at the same time share one pull. */
export interface ImagePuller {
  /**
   * Pulls the image if its pull policy asks for that, or if the node has it only by the credentials of other pods. `readSecrets`
   * is not called for a public image that is present. Throws an `ImageError`.
   */
  ensure(container: ImageRequest, readSecrets: ReadSecrets, event: PullEvent, signal: CancelSignal): Promise<ImageInfo>;
  /** The image, if `ensure` would return it without a pull. */
  find(container: ImageRequest, readSecrets: ReadSecrets): Promise<ImageInfo | undefined>;
}

export function createImagePuller(runtime: ContainerRuntime, time: Time, records: PullRecords): ImagePuller {
  const pullShared = createSharedPulls(runtime, records);

  const inspect = <T>(image: string, call: Promise<T>): Promise<T> =>
    call.catch((error: unknown) => {
      const text = `Failed to inspect image "${image}": ${messageOf(error)}`;
      throw new ImageError('ImageInspectError', text, { cause: error });
    });

  const find: ImagePuller['find'] = async (container, readSecrets) => {
    const image = withDefaultTag(container.image ?? '');
    if (image === undefined || pullPolicyOf(container) === 'Always') return undefined;
    const present = await inspect(image, runtime.imageStatus(image));
    if (!present || [present.id, ...present.repoDigests].includes(container.usedImageRef ?? '')) return present;
    const credentials = async () => credentialsFor(image, await readSecrets());
    return (await inspect(image, records.allows(image, present, credentials))) ? present : undefined;
  };

  return {
    find,
    async ensure(container, readSecrets, event, signal) {
      const written = container.image ?? '';
      const image = withDefaultTag(written);
      if (image === undefined) {
        const text = `Failed to apply default image tag "${written}": couldn't parse image name "${written}": invalid reference format`;
        throw new ImageError('InvalidImageName', text);
      }
      const present = await find(container, readSecrets);
      if (present) {
        event('Normal', 'Pulled', `Container image "${written}" already present on machine`);
        return present;
      }
      if (pullPolicyOf(container) === 'Never') {
        const text = `Container image "${written}" is not present with pull policy of Never`;
        event('Warning', 'ErrImageNeverPull', text);
        throw new ImageError('ErrImageNeverPull', text);
      }
      event('Normal', 'Pulling', `Pulling image "${written}"`);
      const startedMs = time.monotonic();
      try {
        await pullShared(image, credentialsFor(image, await readSecrets()), signal);
      } catch (error) {
        const text = messageOf(error);
        if (!signal.aborted) event('Warning', 'Failed', `Failed to pull image "${written}": ${text}`);
        throw new ImageError('ErrImagePull', text, { cause: error });
      }
      const pulled = await inspect(image, runtime.imageStatus(image));
      if (!pulled)
        throw new ImageError('ErrImagePull', `pull image "${written}": the runtime does not have it after the pull`);
      const took = durationText(Math.round(time.monotonic() - startedMs));
      const size = `Image size: ${pulled.sizeBytes} bytes.`;
      event(
        'Normal',
        'Pulled',
        `Successfully pulled image "${written}" in ${took} (${took} including waiting). ${size}`,
      );
      return pulled;
    },
  };
}

interface SharedPull {
  readonly done: Promise<void>;
  readonly controller: AbortController;
  waiters: number;
}

/** Each caller can stop waiting. A pull is cancelled when its last caller has left. */
function createSharedPulls(runtime: ContainerRuntime, records: PullRecords) {
  const pulls = new Map<string, SharedPull>();

  const pull = async (image: string, credentials: readonly PullCredential[], signal: CancelSignal): Promise<void> => {
    const errors: unknown[] = [];
    for (const credential of credentials.length > 0 ? credentials : [undefined]) {
      try {
        return await records.record(image, credential, () => runtime.pullImage(image, credential?.auth, { signal }));
      } catch (error) {
        errors.push(error);
      }
    }
    throw errors[0];
  };

  return async (image: string, credentials: readonly PullCredential[], signal: CancelSignal): Promise<void> => {
    // A pull also checks the credentials, so pods share it only if they have the same credentials.
    const key = JSON.stringify([image, credentials.map(({ auth }) => auth)]);
    const controller = new AbortController();
    const shared = pulls.get(key) ?? { done: pull(image, credentials, controller.signal), controller, waiters: 0 };
    pulls.set(key, shared);
    shared.waiters++;
    try {
      await unlessAborted(shared.done, signal);
      if (signal.aborted) throw new Error('context canceled');
    } finally {
      if (--shared.waiters === 0) {
        pulls.delete(key);
        shared.controller.abort();
      }
    }
  };
}

import { KeyedMutex } from '@trireme/async';
import { type Bytes, equalJson, fromUtf8, isJsonObject, utf8 } from '@trireme/base';
import type { ContainerRuntime, ImageInfo, NodeFiles } from '@trireme/ports';
import { hexHash } from '@trireme/rules/volumes';
import { grantedCredential, type ImageAccess, isPublic, withPull } from '../../container/image-access.ts';
import type { PullCredential } from '../../container/pull-credentials.ts';

/** Remembers on disk which credentials pulled each image, so that a private image is not open to all pods of the node. */
export interface PullRecords {
  /** Whether a pod may use a present image without a pull. `credentials` is called only for a private image. */
  allows(image: string, present: ImageInfo, credentials: () => Promise<readonly PullCredential[]>): Promise<boolean>;
  /** Runs a pull and records it. `credential`: undefined for an anonymous pull. */
  record(image: string, credential: PullCredential | undefined, pull: () => Promise<unknown>): Promise<void>;
  /** Removes the records of images that the node no longer has. */
  prune(): Promise<void>;
}

/** Written before a pull with credentials. Without it, an image that arrives while no kubelet runs would count as loaded. */
interface Intent {
  readonly image: string;
  /** The id of the image that had this name before the pull. */
  readonly oldId: string | undefined;
}

interface PulledRecord {
  readonly id: string;
  readonly access: ImageAccess;
}

const maxFileBytes = 1 << 20;

export function createPullRecords(
  { runtime, files }: { readonly runtime: Pick<ContainerRuntime, 'imageStatus'>; readonly files: NodeFiles },
  rootDirectory: string,
): PullRecords {
  const store = createRecordStore(files, `${rootDirectory}/image_manager`);
  const running = new Set<Intent>();
  let recovered: Promise<void> | undefined;

  const newIdOf = async ({ image, oldId }: Intent): Promise<string | undefined> => {
    const id = (await runtime.imageStatus(image))?.id;
    return id === oldId ? undefined : id;
  };
  /** For a pull that failed or was interrupted. The image can have arrived anyway. */
  const settle = async (intent: Intent): Promise<void> => {
    const id = await newIdOf(intent);
    if (id) await store.change(id, (access) => withPull(access, intent.image, 'nobody'));
  };
  const recover = (): Promise<void> =>
    (recovered ??= store.drainIntents(settle).catch((error: unknown) => {
      recovered = undefined;
      throw error;
    }));

  return {
    async allows(image, present, credentials) {
      await recover();
      // Before the record is read, because a pull writes its record before it leaves `running`.
      const arriving = await Promise.all([...running].map(async (intent) => [intent, await newIdOf(intent)] as const));
      const stored = await store.read(present.id);
      if (!stored) return false;
      const access = arriving
        .filter(([, id]) => id === present.id)
        .reduce((all, [intent]) => withPull(all, intent.image, 'nobody'), stored);
      if (isPublic(access, image, present)) return true;
      const granted = grantedCredential(access, image, await credentials());
      if (granted) await store.change(present.id, (before) => withPull(before, image, granted));
      return granted !== undefined;
    },
    async record(image, credential, pull) {
      await recover();
      const grant = async (): Promise<void> => {
        const id = (await runtime.imageStatus(image))?.id;
        if (id) await store.change(id, (access) => withPull(access, image, credential ?? 'everyone'));
      };
      if (!credential) return pull().then(grant);
      const intent = { image, oldId: (await runtime.imageStatus(image))?.id };
      const removeIntent = await store.addIntent(intent);
      running.add(intent);
      try {
        await pull().then(grant);
      } catch (error) {
        // If this fails too, the intent stays, and the image stays closed.
        await settle(intent);
        running.delete(intent);
        await removeIntent();
        throw error;
      }
      running.delete(intent);
      await removeIntent();
    },
    prune: () => store.prune(async (id) => (await runtime.imageStatus(id)) === undefined),
  };
}

function createRecordStore(files: NodeFiles, directory: string) {
  const mutex = new KeyedMutex();
  const [pulled, pulling] = [`${directory}/pulled`, `${directory}/pulling`];
  let intentCount = 0;
  const write = (path: string, value: Intent | PulledRecord): Promise<void> =>
    files.writeFile(path, utf8(JSON.stringify(value)), { mode: 0o600 });
  /** Undefined for a damaged record. */
  const read = async (id: string): Promise<ImageAccess | undefined> => {
    const content = await files.readFile(`${pulled}/${hexHash(id)}`, maxFileBytes);
    return content ? parse<PulledRecord>(content)?.access : {};
  };
  return {
    read,
    change: (id: string, change: (access: ImageAccess) => ImageAccess): Promise<void> =>
      mutex.run(id, async () => {
        const before = await read(id);
        const access = change(before ?? {});
        if (!equalJson(before, access)) await write(`${pulled}/${hexHash(id)}`, { id, access });
      }),
    /** Resolves to the function that removes the intent. */
    async addIntent(intent: Intent): Promise<() => Promise<void>> {
      const path = `${pulling}/${++intentCount}`;
      await write(path, intent);
      return () => files.remove(path);
    },
    async drainIntents(settle: (intent: Intent) => Promise<void>): Promise<void> {
      for (const name of await files.list(pulling)) {
        const intent = parse<Intent>(await files.readFile(`${pulling}/${name}`, maxFileBytes));
        if (intent) await settle(intent);
        await files.remove(`${pulling}/${name}`);
      }
    },
    async prune(isGone: (id: string) => Promise<boolean>): Promise<void> {
      for (const name of await files.list(pulled)) {
        const id = parse<PulledRecord>(await files.readFile(`${pulled}/${name}`, maxFileBytes))?.id;
        if (id) await mutex.run(id, async () => (await isGone(id)) && files.remove(`${pulled}/${name}`));
      }
    },
  };
}

function parse<T>(content: Bytes | undefined): T | undefined {
  try {
    const value: unknown = content && JSON.parse(fromUtf8(content));
    // Only this module writes these files.
    return isJsonObject(value) ? (value as T) : undefined;
  } catch {
    return undefined;
  }
}

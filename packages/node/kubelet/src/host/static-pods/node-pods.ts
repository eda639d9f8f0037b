import type { Informer, InformerHandler } from '@trireme/client';
import { isMirrorPod, mirrorPodAnnotation } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';
import { podUid } from '../../identity.ts';

/**
 * The pods that this node runs: those that the API binds to it, and static pods from files. Mirror pods are left out, and their
 * events become events of their static pods.
 */
export interface NodePods {
  list(): readonly Pod[];
  get(name: string, namespace: string | undefined): Pod | undefined;
  /** Calls the handler for every present pod, then for each change. Returns the function that unsubscribes. */
  subscribe(handler: Required<InformerHandler<Pod>>): () => void;
  readonly staticPods: readonly Pod[];
  /** Reads the files of the static pods again. A pod waits while `isNameFree` is false, because its predecessor still ends. */
  refresh(isNameFree: (pod: Pod) => boolean): Promise<void>;
}

export function createNodePods(
  { lister, subscribe }: Pick<Informer<Pod>, 'lister' | 'subscribe'>,
  readFiles: () => Promise<readonly Pod[]>,
): NodePods {
  const statics = new Map<string, Pod>();
  const handlers = new Set<Required<InformerHandler<Pod>>>();

  return {
    list: () => [...lister.list().filter((pod) => !isMirrorPod(pod)), ...statics.values()],
    get(name, namespace) {
      const own = [...statics.values()].find(
        ({ metadata }) => metadata.name === name && metadata.namespace === namespace,
      );
      const listed = own ?? lister.get(name, namespace);
      return own || (listed && !isMirrorPod(listed)) ? listed : undefined;
    },
    subscribe(handler) {
      const onPod = (pod: Pod, old: Pod | undefined): void => {
        const hash = pod.metadata.annotations?.[mirrorPodAnnotation];
        const own = hash === undefined ? pod : statics.get(hash);
        if (!own) return;
        if (old || own !== pod) handler.updated(own, old ?? own);
        else handler.added(own);
      };
      for (const pod of statics.values()) handler.added(pod);
      const unsubscribe = subscribe({
        added: (pod) => onPod(pod, undefined),
        updated: onPod,
        deleted: (pod) => void (isMirrorPod(pod) || handler.deleted(pod)),
      });
      handlers.add(handler);
      return () => {
        handlers.delete(handler);
        unsubscribe();
      };
    },
    get staticPods() {
      return [...statics.values()];
    },
    async refresh(isNameFree) {
      const wanted = await readFiles();
      for (const [uid, pod] of statics) {
        if (wanted.some((each) => podUid(each) === uid)) continue;
        statics.delete(uid);
        for (const handler of handlers) handler.deleted(pod);
      }
      for (const pod of wanted) {
        if (statics.has(podUid(pod)) || !isNameFree(pod)) continue;
        statics.set(podUid(pod), pod);
        for (const handler of handlers) handler.added(pod);
      }
    },
  };
}

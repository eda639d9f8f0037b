import type { SimulatedNodeHooks } from '@trireme/kubelet/host';
import { reportedSandbox } from '@trireme/kubelet/testing';
import { isPodReady, isPodTerminal } from '@trireme/rules/pods';
import { nodes, pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { ImageBehaviour } from '@trireme/simulated-runtime';
import {
  type ClusterSnapshot,
  type ContainerFailure,
  type KnownFailures,
  knownFailures,
  objectsOf,
} from '@trireme/what-if';
import type { SimulatedWorld } from '../worlds.ts';

/** 'changed': kubelets leave a ready pod alone until it changes. That halves the cost of a large copy, but such a pod has no logs. */
export type SyncedPods = 'all' | 'changed';

/** A world whose nodes already have the containers of the snapshot, and which reaches no server outside of this process. */
export function copyWorld(
  { connectRemote: _sockets, ...world }: SimulatedWorld,
  snapshot: ClusterSnapshot,
  synced: SyncedPods,
): SimulatedWorld {
  const failures = knownFailures(snapshot);
  const podsByNode = Map.groupBy(
    objectsOf(snapshot, pods).filter((pod) => !isPodTerminal(pod)),
    ({ spec }) => spec.nodeName,
  );
  const imagesByNode = new Map(
    objectsOf(snapshot, nodes).map(({ metadata, status }) => [metadata.name, status?.images]),
  );
  return {
    ...world,
    encryption: undefined,
    machine(id) {
      const { attach, crash } = world.machine(id);
      return { attach: (isAlive) => ({ ...attach(isAlive), history: undefined }), crash };
    },
    runtime(place) {
      const node = world.runtime(place);
      const sandboxes = (podsByNode.get(place.name) ?? []).flatMap(
        (pod) => reportedSandbox(pod, place.capacity.memoryBytes) ?? [],
      );
      const listed = imagesByNode.get(place.name)?.flatMap(({ names }) => names ?? []) ?? [];
      const used = sandboxes.flatMap(({ containers }) => containers.map(({ config }) => config.userImage));
      node.runtime.restore({
        sandboxes,
        images: [...listed, ...used].filter((image) => !failures.pullErrors.has(image)),
        pullErrors: failures.pullErrors,
        behaviourOf: (pod, { name, userImage }) => behaviourOf(failures.of(pod, { name, image: userImage })),
      });
      return { ...node, imitation: { ...simulatedNodeHooks(failures), ...(synced === 'changed' && { isSettled }) } };
    },
  };
}

const isSettled = (pod: Pod): boolean =>
  isPodReady(pod) && !pod.metadata.deletionTimestamp && pod.spec.activeDeadlineSeconds === undefined;

/** It has no metrics, because autoscalers would act on invented numbers. */
const working: ImageBehaviour = { ignoreCommand: true, unmeasured: true, exec: async () => 0 };

function behaviourOf(failure: ContainerFailure | undefined): ImageBehaviour {
  if (!failure) return working;
  if (failure.type === 'unready') return { ...working, program: [] };
  if (failure.type === 'exit')
    return { ...working, program: [{ do: 'exit', code: failure.code, reason: failure.reason }] };
  return { ...working, createError: failure.message };
}

function simulatedNodeHooks(failures: KnownFailures): SimulatedNodeHooks {
  return {
    probe: (pod, container, kind) =>
      kind === 'readiness' && failures.of(pod.metadata, container)
        ? { result: 'failure', output: 'the container is not ready in the real cluster' }
        : { result: 'success', output: '' },
    mountProblem: ({ metadata }) =>
      failures.stuck.has(metadata.uid) ? 'the pod waits for its volumes or its network in the real cluster' : undefined,
  };
}

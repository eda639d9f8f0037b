import { namesIn } from '@trireme/adapter-system';
import type { ApiClient } from '@trireme/client';
import type { EvictionPolicy } from '@trireme/kubelet';
import type { ContainerRuntime, World } from '@trireme/ports';
import { createClaimPods } from './claim-pods.ts';
import { requireRoom } from './disk-room.ts';
import { createInstants } from './instants.ts';
import { createPodPauses } from './pod-pauses.ts';

interface InstantPlace {
  readonly nodeName: string;
  readonly rootCgroup: string;
  /** Has the volumes. */
  readonly directory: string;
  readonly podsDirectory: string;
  readonly eviction: EvictionPolicy;
}

/** For a real node. Its kubelet must use `kubeletPorts`. */
export async function startInstants(
  deps: World & { readonly client: ApiClient; readonly runtime: ContainerRuntime },
  { nodeName, rootCgroup, directory, podsDirectory, eviction }: InstantPlace,
) {
  const pauses = createPodPauses(deps.time, deps.runtime, rootCgroup);
  await pauses.thaw(namesIn(podsDirectory));
  const { runtime, wasPaused } = pauses;
  const pods = createClaimPods({ ...deps, runtime }, nodeName);
  const instants = createInstants(
    { ...deps, pods, pauses, requireRoom: (bytes, files) => requireRoom(eviction, directory, bytes, files) },
    directory,
  );
  return { instants, kubeletPorts: { runtime, wasPaused } };
}

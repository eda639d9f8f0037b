import type { ProbeOutcome } from '@trireme/ports';
import type { Container, Pod } from '@trireme/schema/types/core/v1';
import type { ProbeKind } from '../sync/probe-state.ts';
import { isWrittenByKubelet } from '../volumes/volume-kind.ts';
import type { VolumeManager } from './volumes/volume-manager.ts';

/** For a simulated node with the pods of a real one. It answers for the programs and disks that only the real machine has. */
export interface SimulatedNodeHooks {
  probe(pod: Pod, container: Container, kind: ProbeKind): ProbeOutcome;
  /** Why the volumes of the pod cannot be mounted. */
  mountProblem(pod: Pod): string | undefined;
  /** True: a pod that the kubelet finds at its start needs no sync until it changes. */
  readonly isSettled?: ((pod: Pod) => boolean) | undefined;
}

/** Mounts only the volumes that are made from objects of the API, since a pod must wait if these are missing. */
export function withSimulatedMounts(manager: VolumeManager, hooks: SimulatedNodeHooks | undefined): VolumeManager {
  if (!hooks) return manager;
  return {
    ...manager,
    async mount(pod, facts) {
      const problem = hooks.mountProblem(pod);
      if (problem !== undefined) throw new Error(problem);
      await manager.mount(
        { ...pod, spec: { ...pod.spec, volumes: pod.spec.volumes?.filter(isWrittenByKubelet) } },
        facts,
      );
    },
    // No program reads the files.
    refresh: async () => undefined,
    mountsOf: async () => [],
    devicesOf: async () => [],
  };
}

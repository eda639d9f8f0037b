import { isStatus } from '@trireme/api-machinery';
import type { ApiClient } from '@trireme/client';
import type { ContainerRuntime, NodeFiles, Time } from '@trireme/ports';
import { pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { podUid } from '../../identity.ts';
import { containerLogLink, type PodPaths, podLogDirectory } from '../../pod-paths.ts';
import { descriptionOf } from '../../records/pod-description.ts';
import type { ObservedPod } from '../../sync/observed.ts';
import { callApi } from '../call-api.ts';
import type { CgroupKeeper } from '../node/cgroup-keeper.ts';
import type { StatusWriter } from '../pods/status-writer.ts';
import type { KeptLogs } from '../records/kept-logs.ts';
import { ifPresent } from '../runtime/if-present.ts';
import type { VolumeManager } from '../volumes/volume-manager.ts';

export interface RemoveDeps {
  readonly client: ApiClient;
  readonly runtime: ContainerRuntime;
  readonly files: NodeFiles;
  readonly time: Time;
  readonly settings: PodPaths;
  readonly volumes: VolumeManager;
  readonly cgroups: CgroupKeeper;
  readonly statuses: StatusWriter;
  readonly keptLogs: Pick<KeptLogs, 'keep'>;
}

/** Deletes the pod's API object, after its last status is written. */
export async function deletePod(
  { client, statuses, time }: Pick<RemoveDeps, 'client' | 'statuses' | 'time'>,
  pod: Pod,
): Promise<void> {
  const { name, namespace, uid } = pod.metadata;
  await statuses.flush(podUid(pod));
  try {
    await callApi(time, 'delete a pod', (signal) =>
      client.resource(pods).delete({ name, namespace }, { uid, gracePeriodSeconds: 0, signal }),
    );
  } catch (error) {
    // Conflict: a new pod has taken the name.
    if (!isStatus(error, 'NotFound') && !isStatus(error, 'Conflict')) throw error;
  }
}

/** Removes everything that a pod left on the node. Its logs are kept for a while. */
export async function removePod(deps: RemoveDeps, pod: Pod, observed: ObservedPod): Promise<void> {
  const uid = podUid(pod);
  const logs = podLogDirectory(deps.settings, pod);
  // While the sandbox exists, a kubelet that starts after a crash finds the pod and repeats this.
  for (const container of await deps.files.list(logs)) {
    await deps.keptLogs.keep(descriptionOf(pod, observed, deps.time.now()), `${logs}/${container}`);
  }
  for (const { id } of observed.sandboxes) await ifPresent(deps.runtime.removePodSandbox(id));
  for (const container of observed.containers) {
    await deps.files.remove(containerLogLink(deps.settings, observed, container));
  }
  await deps.volumes.removePod(uid);
  await deps.files.remove(logs);
  await deps.cgroups.remove(uid);
  deps.statuses.forget(uid);
}

/** Keeps the log of a container that is about to be removed. */
export async function keepLog(deps: RemoveDeps, pod: Pod, observed: ObservedPod, containerId: string): Promise<void> {
  const container = observed.containers.find(({ id }) => id === containerId);
  if (!container) return;
  const directory = `${podLogDirectory(deps.settings, pod)}/${container.name}`;
  await deps.keptLogs.keep(descriptionOf(pod, observed, deps.time.now()), directory, container.restartCount);
}

/** Removes a container with its log and the rotated files of that log. */
export async function removeContainer(
  { runtime, files, settings }: Pick<RemoveDeps, 'runtime' | 'files' | 'settings'>,
  observed: ObservedPod,
  containerId: string,
): Promise<void> {
  await ifPresent(runtime.removeContainer(containerId));
  const container = observed.containers.find(({ id }) => id === containerId);
  if (!container?.logPath.startsWith('/')) return;
  await files.remove(containerLogLink(settings, observed, container));
  const path = container.logPath;
  const slash = path.lastIndexOf('/');
  const [directory, log] = [path.slice(0, slash), path.slice(slash + 1)];
  for (const name of await files.list(directory)) {
    if (name === log || name.startsWith(`${log}.`)) await files.remove(`${directory}/${name}`);
  }
}

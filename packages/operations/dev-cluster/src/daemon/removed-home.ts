import { existsSync, fstatSync } from 'node:fs';
import { removeDirectory } from '@trireme/adapter-node-os';
import { sleep, type Time } from '@trireme/ports';
import { withClusterLock } from '../cluster-lock.ts';
import type { ClusterSpec } from '../cluster-spec.ts';
import { podLimitsMs } from '../down/down-options.ts';
import { endProcesses } from '../down/end-processes.ts';
import { removeNodes } from '../down/remove-nodes.ts';
import { stopPods } from '../down/stop-pods.ts';
import type { Home } from '../home.ts';

const pollMs = 2000;

/**
 * Resolves when the user has deleted the cluster's directory without `down`: the keeper's open lock file then has no
 * links. No command can find such a cluster, so it would run for ever.
 */
export async function untilRemoved(time: Time, lock: number): Promise<void> {
  while (fstatSync(lock).nlink > 0) await sleep(time, pollMs);
}

/** Does the work of `down --purge`, unless a new cluster has the name by now. */
export async function cleanUpRemovedCluster(time: Time, home: Home, spec: ClusterSpec): Promise<void> {
  const change = { clusterName: spec.name, command: 'daemon', onWait: () => undefined };
  await withClusterLock(change, async () => {
    if (existsSync(home.specFile)) return;
    if (spec.runtime === 'containerd') await stopPods(time, home, spec, { limitMs: podLimitsMs.deletingData });
    await endProcesses(time, home);
    if (spec.runtime === 'containerd') await removeNodes(home, spec);
    await removeDirectory(home.directory);
  });
}

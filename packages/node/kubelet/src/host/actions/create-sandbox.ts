import { unlessAborted } from '@trireme/async';
import { messageOf } from '@trireme/base';
import type { EventRecorder } from '@trireme/client';
import type { CancelSignal, ContainerRuntime, NodeFiles, Time } from '@trireme/ports';
import { deviceClaimsOf } from '@trireme/rules/devices';
import type { Pod } from '@trireme/schema/types/core/v1';
import { type DnsSettings, dnsWarnings, rangeWarnings } from '../../sandbox/pod-network-files.ts';
import { type PodSettings, sandboxConfig } from '../../sandbox/sandbox-config.ts';
import { allocationOf } from '../../sync/allocation.ts';
import { withSandbox, withSandboxFailure } from '../../sync/memory.ts';
import type { PreparedClaims } from '../devices/prepared-claims.ts';
import type { CgroupKeeper } from '../node/cgroup-keeper.ts';
import type { PodIsolation } from '../node/pod-isolation.ts';
import { type MemoryChange, unchanged } from './memory-change.ts';

export interface SandboxDeps {
  readonly runtime: ContainerRuntime;
  readonly files: NodeFiles;
  readonly time: Time;
  readonly recorder: EventRecorder;
  readonly settings: PodSettings;
  /** See `NodePorts`. */
  readonly readNodeDns?: (() => Promise<DnsSettings>) | undefined;
  readonly isolation: PodIsolation;
  readonly cgroups: CgroupKeeper;
  readonly claims: Pick<PreparedClaims, 'prepare' | 'release' | 'holds'>;
}

/** Prepares the ResourceClaims of a pod, and creates its control group, its log directory and its sandbox. */
export async function createSandbox(
  { runtime, files, time, recorder, settings, readNodeDns, isolation, cgroups, claims }: SandboxDeps,
  pod: Pod,
  attempt: number,
  signal: CancelSignal,
): Promise<MemoryChange> {
  const failed = (reason: string, message: string): MemoryChange => {
    recorder.event(pod, 'Warning', reason, message);
    const nowMs = time.now();
    return (memory) => withSandboxFailure(memory, nowMs);
  };
  const clusterDns = readNodeDns ? { ...settings.clusterDns, node: await readNodeDns() } : settings.clusterDns;
  for (const message of dnsWarnings(pod, clusterDns)) recorder.event(pod, 'Warning', 'DNSConfigForming', message);
  try {
    if (deviceClaimsOf(pod).length > 0) await unlessAborted(claims.prepare(pod, signal), signal);
  } catch (error) {
    return failed('FailedPrepareDynamicResources', `Failed to prepare dynamic resources: ${messageOf(error)}`);
  }
  if (signal.aborted) return unchanged;
  try {
    const config = sandboxConfig(pod, attempt, { ...settings, clusterDns }, await isolation.forSandbox(pod));
    const problem = await cgroups.prepare(pod);
    if (problem !== undefined) return failed('FailedCreatePodContainer', problem);
    await files.makeDirectory(config.logDirectory, { mode: 0o755 });
    const id = await runtime.runPodSandbox(config, { signal });
    if (settings.pluginRanges && !pod.spec?.hostNetwork) {
      const status = await runtime.podSandboxStatus(id).catch(() => undefined);
      for (const message of rangeWarnings(status?.ips ?? [], settings.pluginRanges()))
        recorder.event(pod, 'Warning', 'PodIPOutOfRange', message);
    }
    return (memory) => withSandbox(memory, allocationOf(pod));
  } catch (error) {
    if (signal.aborted) return unchanged;
    return failed('FailedCreatePodSandBox', `Failed to create pod sandbox: ${messageOf(error)}`);
  }
}

import { readFileSync, readlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Ca } from '@trireme/pki';
import type { ApiCluster } from '../api/api-cluster.ts';
import { findPeer } from '../api/find-peer.ts';
import { type MemberPlan, memberDirectory, startOurMembers } from '../api/our-members.ts';
import { startPeerMembers } from '../api/peer-members.ts';
import { childrenOf, cpuUs, rssMb } from '../load/process-sample.ts';
import { findKubernetesProgram } from '../run/kubernetes-program.ts';
import type { Workshop } from '../run/processes.ts';
import { podRange } from './objects.ts';

/** One server with scheduler and controllers. */
export interface ControlPlane {
  readonly title: string;
  start(workshop: Workshop): Promise<{ readonly cluster: ApiCluster; readonly ca: Ca }>;
}

export function ourControlPlane(title: string, plan: Pick<MemberPlan, 'program' | 'env'>): ControlPlane {
  return {
    title,
    async start(workshop) {
      const cluster = await startOurMembers(workshop, [], { ...plan, count: 1, flags: ['--pod-cidr', podRange] });
      const secrets = readFileSync(join(memberDirectory(workshop, 0), 'pki/cluster-secrets.json'), 'utf8');
      return { cluster, ca: (JSON.parse(secrets) as { readonly ca: Ca }).ca };
    },
  };
}

/** Undefined if one of the four programs cannot be had. */
export async function findUpstream(
  directory: string | undefined,
  say: (line: string) => void,
): Promise<ControlPlane | undefined> {
  const peer = await findPeer(directory, say);
  const controllers = peer && (await findKubernetesProgram('kube-controller-manager', directory, say));
  const scheduler = controllers && (await findKubernetesProgram('kube-scheduler', directory, say));
  if (!peer || !controllers || !scheduler) return undefined;
  return {
    title: peer.title.replace('kube-apiserver', 'Kubernetes'),
    start: (workshop) => startPeerMembers(workshop, peer, 1, [controllers.path, scheduler.path]),
  };
}

export interface ProcessUsage {
  readonly pid: number;
  readonly name: string;
  readonly cpuMs: number;
  readonly memoryMb: number;
}

/** The running processes among `pids`, and their children. */
export function usageOf(pids: readonly number[]): ProcessUsage[] {
  return pids.flatMap((pid) => {
    try {
      const command = /\.mjs\0([a-z]+)/.exec(readFileSync(`/proc/${pid}/cmdline`, 'latin1'))?.[1];
      const name = command ?? basename(readlinkSync(`/proc/${pid}/exe`));
      return [{ pid, name, cpuMs: cpuUs(pid) / 1000, memoryMb: rssMb(pid) }, ...usageOf(childrenOf(pid))];
    } catch {
      // The process has just ended.
      return [];
    }
  });
}

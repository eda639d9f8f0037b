import { nodeLeaseNamespace } from '@trireme/rules/nodes';
import { leases } from '@trireme/schema/resources';
import type { View } from '../controller.ts';

/**
 * 'silent': the node has missed a renewal of its Lease. 'recovering': it has only just renewed it again. After an outage of the
 * API all nodes are one or the other, so the first node that returns does not take the addresses of the others.
 */
export type Pulse = 'steady' | 'silent' | 'recovering';

/** By the name of the node. */
export type Pulses = ReadonlyMap<string, Pulse>;

/** How often the controller reads the Leases. A watch would run it for each heartbeat of each node. */
export const pulseCheckMs = 2000;
/** Kubelets renew their Lease every 10 s. */
const silentMs = 13_000;

/** Notices a lost node long before it is NotReady. Measures on the clock of the controller, since the clocks of nodes may differ. */
export function createPulseReader(): (view: View, nowMs: number) => Pulses {
  let known = new Map<
    string,
    { readonly renewTime: string | undefined; readonly renewedMs: number; readonly steadyMs: number }
  >();
  return (view, nowMs) => {
    const before = known;
    const pulses = new Map<string, Pulse>();
    known = new Map();
    for (const { metadata, spec } of view.list(leases, nodeLeaseNamespace)) {
      const [last, renewTime] = [before.get(metadata.name), spec?.renewTime];
      const renewedMs = last && last.renewTime === renewTime ? last.renewedMs : nowMs;
      const wasSilent = last !== undefined && nowMs - last.renewedMs > silentMs;
      const steadyMs = wasSilent ? nowMs + silentMs : (last?.steadyMs ?? nowMs);
      known.set(metadata.name, { renewTime, renewedMs, steadyMs });
      if (nowMs - renewedMs > silentMs) pulses.set(metadata.name, 'silent');
      else pulses.set(metadata.name, nowMs < steadyMs ? 'recovering' : 'steady');
    }
    return pulses;
  };
}

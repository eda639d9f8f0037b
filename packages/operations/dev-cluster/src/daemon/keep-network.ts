import { applyNetworkPlan } from '@trireme/adapter-host-network';
import type { Logger, Time } from '@trireme/ports';
import { createSyncLoop, type SyncLoop } from '@trireme/service-proxy/host';
import type { ClusterSpec } from '../cluster-spec.ts';
import type { Home } from '../home.ts';
import { networkPlanOf } from '../node-plan.ts';

const repeatMs = 30_000;

/** Periodically restores the node network's rules, which a firewall removes when it reloads. Undefined without real nodes. */
export function keepNetwork(
  world: { readonly time: Time; readonly logger: Logger },
  home: Home,
  spec: ClusterSpec,
): SyncLoop | undefined {
  if (spec.runtime !== 'containerd') return undefined;
  const { upkeep } = networkPlanOf(home, spec);
  const options = { minPauseMs: repeatMs, resyncMs: repeatMs, what: 'keep the network of the nodes open' };
  const loop = createSyncLoop(world, options, () => applyNetworkPlan(upkeep));
  loop.request();
  return loop;
}

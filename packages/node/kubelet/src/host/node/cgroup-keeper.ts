import { equalJson, messageOf } from '@trireme/base';
import type { Logger, NodeFiles } from '@trireme/ports';
import { isPodTerminal } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { NodeFacts } from '../../node/node-status.ts';
import {
  type CgroupPlan,
  type CgroupSettings,
  classCgroupPlans,
  nodeCgroupPlan,
  podCgroup,
  podCgroupPlan,
  podShares,
  possiblePodCgroups,
} from '../../sandbox/pod-cgroups.ts';
import { sharedRuns } from '../shared-runs.ts';

/** Maintains the control groups of the node, the QoS classes and the pods. The runtime maintains those of containers. */
export interface CgroupKeeper {
  /** Creates the group of a pod before its sandbox. Returns upstream's message if that fails. */
  prepare(pod: Pod): Promise<string | undefined>;
  /** Sets the limits of the node and its QoS classes for the current pods. Logs errors. */
  balance(): Promise<void>;
  /** Sets all limits again, because another program can have changed them. */
  restore(): Promise<void>;
  /**
   * Sets the CPU shares of running pods, which an older kubelet may not have set. Memory limits stay, because a pod that
   * exceeds a new limit would be killed.
   */
  adopt(pods: readonly Pod[]): Promise<void>;
  /** Removes the group of a pod after its containers. */
  remove(uid: string): Promise<void>;
}

export interface CgroupKeeperDeps {
  readonly files: NodeFiles;
  readonly logger: Logger;
  /** All pods bound to the node. */
  readonly pods: () => readonly Pod[];
}

export function createCgroupKeeper(deps: CgroupKeeperDeps, settings: CgroupSettings, facts: NodeFacts): CgroupKeeper {
  const { files, logger, pods } = deps;
  const { rootCgroup } = settings;
  /** The last limits of the node and its QoS classes, by path. */
  const known = new Map<string, CgroupPlan['limits']>();

  const apply = async ({ path, limits }: CgroupPlan): Promise<void> => files.setCgroup?.(path, limits);

  const tryApply = async (plan: CgroupPlan): Promise<boolean> => {
    try {
      await apply(plan);
      return true;
    } catch (error) {
      logger.log('warn', 'setting a control group failed and will be retried', { error: messageOf(error) });
      return false;
    }
  };

  // Runs never overlap, so an older sum cannot replace a newer one.
  const balance = sharedRuns(async () => {
    const active = pods().filter((pod) => !isPodTerminal(pod));
    for (const plan of [nodeCgroupPlan(facts, rootCgroup), ...classCgroupPlans(active, rootCgroup)]) {
      if (equalJson(known.get(plan.path), plan.limits)) continue;
      if (await tryApply(plan)) known.set(plan.path, plan.limits);
    }
  });

  return {
    async prepare(pod) {
      await balance();
      try {
        await apply(podCgroupPlan(pod, settings));
        return undefined;
      } catch (error) {
        return `unable to ensure pod container exists: ${messageOf(error)}`;
      }
    },
    balance,
    restore() {
      known.clear();
      return balance();
    },
    async adopt(running) {
      for (const pod of running) {
        await tryApply({ path: podCgroup(pod, rootCgroup), limits: { cpuShares: podShares(pod) } });
      }
      await balance();
    },
    async remove(uid) {
      for (const path of possiblePodCgroups(uid, rootCgroup)) await files.removeCgroup(path);
      await balance();
    },
  };
}

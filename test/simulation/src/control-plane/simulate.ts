import {
  faultNames as allFaults,
  type FaultName,
  type SeedReport,
  type Simulation,
  simulateSeed,
} from '@trireme/cluster/node';
import { events } from '@trireme/cluster/resources';
import { createSeededRandom } from '@trireme/testkit';
import type { SimulateOptions } from '../simulate.ts';
import { checkAvailability } from './checks/availability.ts';
import { checkBudgets } from './checks/budgets.ts';
import { checkDeadlines, checkJobs } from './checks/jobs.ts';
import { checkOrphans } from './checks/orphans.ts';
import { rememberLists } from './checks/past-lists.ts';
import { checkBindings, checkConvergence, checkOrdinals } from './checks/pods.ts';
import { checkRetention } from './checks/retention.ts';
import { checkSurge } from './checks/surge.ts';
import { type WorkloadName, workloads } from './workloads/index.ts';
import { images } from './workloads/steps.ts';

/** Replaces the seed's own choices. */
export interface Aim {
  readonly workload?: WorkloadName;
  readonly faults?: readonly FaultName[];
  readonly settleMs?: number;
}

const checks = [
  checkBindings,
  checkOrdinals,
  checkSurge,
  checkJobs,
  checkBudgets,
  checkOrphans,
  checkAvailability,
  checkRetention,
  checkDeadlines,
  checkConvergence,
];
export const faultNames = allFaults.filter((name) => name !== 'operator-crash');
const memberFaults = faultNames.filter((name) => /member|disk/.test(name));
const nodeFaults: readonly FaultName[] = ['node-partition', 'node-crash', 'kubelet-crash', 'stale-watches'];
const viewFaults: readonly FaultName[] = ['stale-watches', 'lost-answers', 'conflicts', 'slow-requests'];

/** Runs the whole control plane for one seed: one workload, random faults, and all checks. */
export async function simulate(seed: number, options: SimulateOptions & Aim = {}): Promise<SeedReport> {
  const random = createSeededRandom(seed);
  // Three members take more than twice the time of one.
  const { members = seed % 8 === 4 ? 3 : 1 } = options;
  const { trace, settleMs, workload = random.pick(Object.keys(workloads) as WorkloadName[]) } = options;
  const hardest = workload === 'failover' ? nodeFaults : viewFaults;
  const { faults = random.pick([faultNames, members > 1 ? memberFaults : hardest]) } = options;
  let failovers = 0;
  const scenario = async (simulation: Simulation): Promise<void> => {
    for (const check of checks) check(simulation);
    simulation.eachChange('failovers', events, ({ type, object }) => {
      if (type === 'created' && object.reason === 'Failover') failovers += 1;
    });
    const checkPastLists = rememberLists(simulation);
    await workloads[workload](simulation);
    await checkPastLists();
  };
  trace?.(`seed ${seed}: the workload is ${workload}`);
  const report = await simulateSeed(seed, { scenario, faults, trace, settleMs, cluster: { images, members } });
  return { ...report, counts: { ...report.counts, failovers, [`workload ${workload}`]: 1 } };
}

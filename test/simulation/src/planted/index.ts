import { backupBugs } from './backups.ts';
import { diskBugs } from './disk.ts';
import { electionBugs } from './elections.ts';
import { integrityBugs } from './integrity.ts';
import { leaseBugs } from './leases.ts';
import { membershipBugs } from './membership.ts';
import type { PlantedBug } from './plant.ts';
import { readBugs } from './reads.ts';
import { replicaBugs } from './replicas.ts';
import { replicationBugs } from './replication.ts';
import { stateBugs } from './state.ts';

/** All bugs that the simulation of the store must find. */
export const plantedBugs: readonly PlantedBug[] = [
  ...electionBugs,
  ...replicationBugs,
  ...diskBugs,
  ...stateBugs,
  ...readBugs,
  ...leaseBugs,
  ...integrityBugs,
];

/** The bugs that run in a process of their own. */
export const bugsBySubject = {
  store: plantedBugs,
  membership: membershipBugs,
  backups: backupBugs,
  replicas: replicaBugs,
};

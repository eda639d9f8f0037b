import type { SimulateOptions, SimulationReport } from '../simulate.ts';

/** The simulated system. */
export interface Subject {
  simulate(seed: number, options?: SimulateOptions): Promise<SimulationReport>;
  readonly faultNames: readonly string[];
}

export const subjectNames = ['store', 'control-plane', 'membership', 'backups', 'replicas'] as const;
export type SubjectName = (typeof subjectNames)[number];

/** Loads the production code, so bugs must be planted before. */
export function loadSubject(name: SubjectName): Promise<Subject> {
  if (name === 'backups') return import('../backups/simulate.ts');
  if (name === 'replicas') return import('../replicas/simulate.ts');
  if (name === 'membership') return import('../membership/simulate.ts');
  return name === 'store' ? import('../simulate.ts') : import('../control-plane/simulate.ts');
}

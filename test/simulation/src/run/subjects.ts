import type { SimulateOptions, SimulationReport } from '../simulate.ts';

/** The simulated system. */
export interface Subject {
  simulate(seed: number, options?: SimulateOptions): Promise<SimulationReport>;
  readonly faultNames: readonly string[];
}

export type SubjectName = 'store' | 'control-plane';

/** Loads the production code, so bugs must be planted before. */
export function loadSubject(name: SubjectName): Promise<Subject> {
  return name === 'store' ? import('../simulate.ts') : import('../control-plane/simulate.ts');
}

import { describe, expect, it } from 'vitest';
import { countOperations, describeMachinesReport } from './machines/report.ts';
import { canRunMachines, runMachines } from './machines/run-machines.ts';

const faults = ['power-cut', 'power-cut-all', 'one-way-partition', 'lost-disk'] as const;

describe.skipIf(!canRunMachines(faults))('whole machines', () => {
  it(`lose no acknowledged write in ${faults.join(', ')}`, async () => {
    const timeline: string[] = [];
    const report = await runMachines({ seed: 5, faults, durationMs: 0, print: (line) => timeline.push(line) });
    console.log(describeMachinesReport(report));
    expect(report.problems, timeline.join('\n')).toEqual([]);
    const { creates, updates, rows } = countOperations(report.history);
    expect(Math.min(creates, updates, rows)).toBeGreaterThan(10);
  });
});

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Driver, openDriver } from './driver.ts';
import { type FaultName, faults } from './faults/registry.ts';
import { describeReport } from './runner/report.ts';
import { whyNot } from './testbed/open-testbed.ts';

const reason = whyNot();

/** Injects faults one after another into one cluster, and checks its whole history after each. */
export function faultSuite(title: string, names: readonly FaultName[]): void {
  if (reason)
    console.error(`\n*** SKIPPED: faults to real processes (${title}): ${reason}. It needs Linux and root. ***\n`);
  describe.skipIf(reason)(title, () => {
    let driver: Driver;
    beforeAll(async () => {
      driver = await openDriver();
    });
    afterAll(async () => {
      const kept = await driver?.close();
      if (kept) console.error(`logs, the timeline and the history of the run are in ${kept}`);
    });
    for (const name of names)
      it(`${name}: ${faults[name].about}`, async ({ skip }) => {
        const report = await driver.run(name);
        console.log(describeReport(report));
        if (report.skipped) skip(report.skipped);
        if (report.problems.length > 0) console.error(report.timeline.join('\n'));
        expect(report.problems.join('\n')).toBe('');
      });
  });
}

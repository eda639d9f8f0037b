// scenario-process.ts PLAN: runs one scenario. cli.ts starts it as the first process of new namespaces.
import { inspect } from 'node:util';
import { outputOf } from '@trireme/ecosystem';
import { createRig } from './rig.ts';
import type { RunPlan } from './run-plan.ts';
import { scenarios } from './scenarios.ts';

const plan = JSON.parse(process.argv[2] ?? '') as RunPlan;
process.stdin.on('close', () => process.exit(1)).resume();

async function runStages(): Promise<boolean> {
  // User-Mode Linux maps programs from there, so /dev/shm with noexec would not do.
  await outputOf('mount', ['-t', 'tmpfs', '-o', 'size=7G', 'tmpfs', plan.memory]);
  const rig = await createRig(plan);
  for (const { name, run } of scenarios.get(plan.scenario)?.(rig) ?? []) {
    const startedMs = performance.now();
    const report = (result: string, details: string): void => {
      const seconds = String(Math.round((performance.now() - startedMs) / 1000)).padStart(4);
      console.log(`${result} ${seconds} s  ${plan.scenario}: ${name}${details}`);
    };
    try {
      const measured = await run();
      report('passed', measured ? ` (${measured})` : '');
    } catch (error) {
      report('FAILED', `\n${inspect(error)}`);
      return false;
    }
  }
  return true;
}

const passed = await runStages();
if (passed || !plan.keep) process.exit(passed ? 0 : 1);
console.log(`The guests keep running until you press Ctrl-C. Their journals are in ${plan.logs}`);

import { Worker } from 'node:worker_threads';
import { bugsBySubject } from '../planted/index.ts';
import { type PlantedBug, plant } from '../planted/plant.ts';
import type { PlanOptions } from '../world/choose-plan.ts';
import { loadSubject, type SubjectName } from './subjects.ts';
import { addReport, createTally, type Tally } from './summary.ts';

/** The next work for a worker. */
export interface Chunk {
  readonly from: number;
  readonly count: number;
  readonly options: PlanOptions;
  /** Stop at the first seed that fails. */
  readonly untilFailure?: boolean;
}

/** The planted bug that this process runs with. It comes from the command line, because modules are loaded once. */
const name = process.argv[3];
const bug: PlantedBug | undefined = Object.values(bugsBySubject)
  .flat()
  .find((planted) => planted.name === name);
if (name && !bug) throw new Error(`there is no planted bug '${name}'`);
const planting = bug && plant(bug);
// Load the subject only now, so that it contains the bug.
const { simulate } = await loadSubject(process.argv[2] as SubjectName);
planting?.requireLoaded();

async function runChunk({ from, count, options, untilFailure }: Chunk): Promise<Tally> {
  const tally = createTally();
  for (let seed = from; seed < from + count; seed++) {
    process.send?.(seed);
    addReport(tally, await simulate(seed, options));
    if (untilFailure && tally.failures.length > 0) break;
  }
  return tally;
}

process.on('message', (chunk: Chunk) => {
  void runChunk(chunk).then((tally) => process.send?.(tally));
});
process.on('disconnect', () => process.exit(0));
new Worker(new URL('./orphan-watch.ts', import.meta.url), { workerData: { parent: process.ppid } }).unref();
process.send?.('ready');

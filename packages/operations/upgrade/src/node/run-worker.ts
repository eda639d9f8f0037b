import { createSystemTime } from '@trireme/adapter-system';
import { messageOf } from '@trireme/base';
import type { KeptClusters } from '@trireme/target';
import { type WorkerTask, writeJobResult } from '@trireme/upgrade-api/node';
import { runDriver } from './driver/run-driver.ts';
import { runJob } from './job/run-job.ts';

/** The process that `startWorker` starts. */
export async function runWorker(clusters: KeptClusters, task: WorkerTask): Promise<void> {
  const time = createSystemTime();
  if (task.type === 'drive') await runDriver(time, clusters, task.place, task.goal);
  else {
    const { place, order } = task;
    const result = await runJob(time, clusters, place, order).catch(
      (error) => ({ state: 'failed', problem: messageOf(error) }) as const,
    );
    writeJobResult(place.directory, { id: order.id, ...result });
    console.error(new Date().toISOString(), order.type, order.version, result.state, result.problem ?? '');
  }
  process.exit();
}

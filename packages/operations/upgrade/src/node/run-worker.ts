import { waitForLock } from '@trireme/adapter-supervisor';
import { createSystemTime } from '@trireme/adapter-system';
import type { KeptClusters } from '@trireme/target';
import { unfinishedJob, upgradeFiles, type WorkerTask, writeJob, writeJobResult } from '@trireme/upgrade-api/node';
import { carryOut, type JobPorts } from '../host/carry-out.ts';
import { runDriver } from './driver/run-driver.ts';
import { cancelResume, resumeAtBoot } from './job/resume-at-boot.ts';
import { runJob } from './job/run-job.ts';
import { runPowerDriver } from './power/run-power-driver.ts';

/** The process that `startWorker` starts, or the boot after a power cut. */
export async function runWorker(clusters: KeptClusters, task: WorkerTask): Promise<void> {
  const time = createSystemTime();
  if (task.type === 'drive') await runDriver(time, clusters, task.place, task.goal);
  else if (task.type === 'power') await runPowerDriver(time, task.place, task.goal);
  else {
    const { place, order, isAfterBoot = false } = task;
    // A new order can arrive while the boot starts the worker of the last one.
    await waitForLock(upgradeFiles(place.directory).lock);
    const ports: JobPorts = {
      unfinished: () => unfinishedJob(place.directory),
      begin: () => writeJob(place.directory, order),
      resumeAtBoot: () => resumeAtBoot({ ...task, isAfterBoot: true }),
      cancelResume: () => cancelResume(place),
      work: () => runJob(time, clusters, place, order),
      report(result) {
        writeJobResult(place.directory, { id: order.id, ...result });
        console.error(new Date().toISOString(), order.type, order.version, result.state, result.problem ?? '');
      },
    };
    await carryOut(ports, order, isAfterBoot);
  }
  process.exit();
}

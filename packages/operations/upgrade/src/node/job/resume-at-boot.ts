import { removeResumeUnit, writeResumeUnit } from '@trireme/adapter-installation';
import { programRoot, thisProgram, thisVersion } from '@trireme/adapter-supervisor';
import type { PartPlace } from '@trireme/upgrade-api';
import { upgradeFiles, type WorkerTask } from '@trireme/upgrade-api/node';
import { releaseOf } from './install-program.ts';
import { subcommands } from './running-process.ts';
import { requireServices } from './service-launcher.ts';

/** No boot starts a cluster of `up`, and the next `up` starts all parts with its own program. */
export function resumeAtBoot(task: WorkerTask): void {
  const { place } = task;
  if (place.keeper) return;
  requireServices();
  const { node, args } = thisProgram();
  // This program works as a worker. Its installed copy is still there after a boot, unlike one in /tmp.
  const installed = releaseOf(thisVersion(), '/')?.command;
  const program = installed ? [installed] : ['env', `TRIREME_ROOT=${programRoot()}`, node, ...args];
  const logged = ['/bin/sh', '-c', 'exec "$@" >> "$0" 2>&1', upgradeFiles(place.directory).log];
  const command = [...logged, ...program, 'upgrade-worker', JSON.stringify(task)];
  writeResumeUnit(subcommands[place.role], command, place.directory);
}

export function cancelResume({ keeper, role }: PartPlace): void {
  if (!keeper) removeResumeUnit(subcommands[role]);
}

import type { FileStep, RestorePorts } from '@trireme/backup/engine';
import { invariant, mebibyte } from '@trireme/base';
import type { Disk } from '@trireme/ports';
import { storedRevision } from '@trireme/store';
import type { Machine, Process } from './machine.ts';

export const dataDirectory = '/server';
const directoryOf = (state: string): string => state.replace(/\/state$/, '');

/** The ports of the restore engine on a simulated machine. */
export function restorePortsOf(process: Process): RestorePorts {
  const { machine, time, random, logger, isAlive } = process;
  const { disk } = machine;
  const open = (state: string) => {
    const store = machine.storeIn(directoryOf(state));
    return { disk: withoutPadding(store.disk.attach()), level: store.openLevel(isAlive), time, logger };
  };
  return {
    clock: time,
    random,
    hostName: machine.name,
    names: { ofKey: (key) => key, ofTime: String },
    async inspect(directory) {
      const { record, secrets, stores } = disk;
      const isUsed = record !== undefined || secrets !== undefined || stores.has(directory);
      return { directory, isEmpty: !isUsed, isUsed, holdsStore: false, record, secrets };
    },
    revisionIn: async (state) => (disk.stores.has(directoryOf(state)) ? storedRevision(open(state)) : undefined),
    withData: ({ state }, use) => use(open(state)),
    // The operator has stopped all other members.
    isListening: async () => false,
    change: (step) => change(machine, step),
  };
}

/** A new log is filled with 16 MiB of zeros, which would take a third of the time of a seed. No other write is that large. */
function withoutPadding(disk: Disk): Disk {
  return {
    ...disk,
    async open(path, mode) {
      const file = await disk.open(path, mode);
      return { ...file, write: async (at, bytes) => (bytes.length < mebibyte ? file.write(at, bytes) : undefined) };
    },
  };
}

function change({ disk }: Machine, step: FileStep): void {
  const { stores } = disk;
  if (step.type === 'remove') stores.delete(step.path);
  else if (step.type === 'note') disk.note = step.note;
  else if (step.type === 'secrets') disk.secrets = step.secrets;
  else if (step.type === 'record') disk.record = step.record;
  else if (step.type === 'set-aside') {
    stores.delete(step.directory);
    disk.record = undefined;
    disk.secrets = undefined;
  } else if (step.type === 'install') {
    const built = stores.get(step.from);
    invariant(built, `there is no data to install in ${step.from}`);
    stores.set(step.to, built);
    stores.delete(step.from);
  } else invariant(step.type === 'copy', `the step ${step.type} is not for servers`);
}

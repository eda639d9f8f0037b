import {
  firstLife,
  isRunning,
  keepersOf,
  type ProcessState,
  type ProcessTable,
  readProcessTable,
  residentBytes,
} from '@trireme/adapter-supervisor';
import { memberProcessTable } from '@trireme/membership/node';
import type { ProcessStatus, Target } from './target.ts';

/** The processes of a cluster on this machine. */
export function processesOf({ keeper, members }: Target): readonly ProcessStatus[] {
  if (keeper) return keeper.processes();
  const table = members[0] && readProcessTable(memberProcessTable(members[0].directory));
  if (!table) return [];
  return [
    { ...keeperStatus(table), name: 'server' },
    ...table.processes.map((state) => processStatus(state.name, state)),
  ];
}

/** The keeper's own state is not in its table. If all its processes are 'stopped', the keeper was asked to end. */
export function keeperStatus(table: ProcessTable): ProcessStatus {
  const { supervisor, processes } = table;
  const state = processes.every((process) => process.state === 'stopped') ? 'stopped' : 'running';
  const known = { ...firstLife, ...supervisor, name: 'up', logFile: '' };
  const status = processStatus('up', { ...known, state, ...(known.restarts > 0 ? { lastEnd: 'gone' } : {}) });
  return status.state === 'dead' && keepersOf(table).length > 0 ? { ...status, state: 'waiting' } : status;
}

export function processStatus(name: string, state: ProcessState): ProcessStatus {
  const known = { name, restarts: state.restarts, ...(state.lastEnd ? { lastEnd: state.lastEnd } : {}) };
  if (!isRunning(state)) return { ...known, state: state.state === 'running' ? 'dead' : state.state };
  const memoryBytes = residentBytes(state.pid);
  return {
    ...known,
    state: 'running',
    pid: state.pid,
    ...(memoryBytes === undefined ? {} : { memoryBytes }),
    ...(state.startedAtMs === undefined ? {} : { startedAtMs: state.startedAtMs }),
  };
}

import { basename, join, relative } from 'node:path';
import {
  firstLife,
  isRunning,
  keepersOf,
  type ProcessState,
  type ProcessTable,
  readProcessTable,
  residentBytes,
} from '@trireme/adapter-supervisor';
import { pathsIn } from '@trireme/adapter-system';
import { memberProcessTable } from '@trireme/membership/node';
import type { Home } from './home.ts';

/** The processes in all tables of the cluster: the keeper's own table, and one of each server and agent. */
export function processStatuses(home: Home): ProcessStatus[] {
  const table = readProcessTable(home.daemonTable);
  return [
    ...(table ? [keeperStatus(table)] : []),
    ...(table?.processes ?? []).map((state) => statusOf(state.name, state)),
    ...nestedProcessTables(home).flatMap((file) =>
      (readProcessTable(file)?.processes ?? []).map((state) =>
        statusOf(`${ownerOf(relative(home.directory, file))}/${state.name}`, state),
      ),
    ),
  ];
}

/** The processes of a member that was started by hand. */
export function memberProcesses(dataDirectory: string): ProcessStatus[] {
  const table = readProcessTable(memberProcessTable(dataDirectory));
  if (!table) return [];
  return [{ ...keeperStatus(table), name: 'server' }, ...table.processes.map((state) => statusOf(state.name, state))];
}

/** The process tables of servers, agents and proxies. */
export function nestedProcessTables(home: Home): readonly string[] {
  const parts = ['members', 'nodes'].flatMap((kind) => pathsIn(join(home.directory, kind)));
  return parts.sort().flatMap(processTablesIn);
}

/** The process tables in the directory of a member or node. An agent's table comes before that of its proxy. */
export function processTablesIn(directory: string): readonly string[] {
  return pathsIn(join(directory, 'run'))
    .filter((file) => file.endsWith('.json'))
    .sort();
}

/** The keeper's own state is not in its table. If all its processes are 'stopped', the keeper was asked to end. */
function keeperStatus(table: ProcessTable): ProcessStatus {
  const { supervisor, processes } = table;
  const state = processes.every((process) => process.state === 'stopped') ? 'stopped' : 'running';
  const known = { ...firstLife, ...supervisor, name: 'up', logFile: '' };
  const status = statusOf('up', { ...known, state, ...(known.restarts > 0 ? { lastEnd: 'gone' } : {}) });
  return status.state === 'dead' && keepersOf(table).length > 0 ? { ...status, state: 'waiting' } : status;
}

/** 'members/2/run/server.json' -> 'server-2'; 'nodes/node-1/run/agent.json' -> 'node-1' */
function ownerOf(file: string): string {
  const [kind, name] = file.split('/');
  return kind === 'members' ? `server-${name}` : basename(name ?? file);
}

function statusOf(name: string, state: ProcessState): ProcessStatus {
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

export interface ProcessStatus {
  readonly name: string;
  readonly state: 'running' | 'waiting' | 'stopped' | 'dead';
  readonly pid?: number;
  readonly memoryBytes?: number;
  readonly startedAtMs?: number;
  readonly restarts: number;
  readonly lastEnd?: string;
}

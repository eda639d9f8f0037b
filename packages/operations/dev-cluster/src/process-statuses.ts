import { basename, join, relative } from 'node:path';
import { readProcessTable } from '@trireme/adapter-supervisor';
import { pathsIn } from '@trireme/adapter-system';
import { keeperStatus, type ProcessStatus, processStatus } from '@trireme/target';
import type { Home } from './home.ts';

/** The processes in all tables of the cluster: the keeper's own table, and one of each server and agent. */
export function processStatuses(home: Home): ProcessStatus[] {
  const table = readProcessTable(home.daemonTable);
  return [
    ...(table ? [keeperStatus(table)] : []),
    ...(table?.processes ?? []).map((state) => processStatus(state.name, state)),
    ...nestedProcessTables(home).flatMap((file) =>
      (readProcessTable(file)?.processes ?? []).map((state) =>
        processStatus(`${ownerOf(relative(home.directory, file))}/${state.name}`, state),
      ),
    ),
  ];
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

/** 'members/2/run/server.json' -> 'server-2'; 'nodes/node-1/run/agent.json' -> 'node-1' */
function ownerOf(file: string): string {
  const [kind, name] = file.split('/');
  return kind === 'members' ? `server-${name}` : basename(name ?? file);
}

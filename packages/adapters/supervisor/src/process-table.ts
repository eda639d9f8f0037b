import { readFileSync } from 'node:fs';
import type { Readable, Writable } from 'node:stream';
import { writeFileAtomically } from '@trireme/adapter-system';
import type { Life } from './restart-delay.ts';

/** A process that a supervisor keeps running. */
export interface ProcessSpec {
  /** Unique within its supervisor, and shown to users: 'server-1', 'containerd'. */
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
  /** Changes to the supervisor's environment. Undefined removes a variable. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly logFile: string;
  /**
   * The process gets a pipe from its supervisor as standard input. The pipe closes when the supervisor ends in any way, and the
   * process takes over. A later supervisor does not adopt it.
   */
  readonly lifeline?: boolean;
  /** Gets the standard input and output of each start. The log has only standard error, and no later supervisor adopts it. */
  readonly attach?: (pipes: { readonly stdin: Writable; readonly stdout: Readable }) => void;
  /** A running process of another revision is restarted instead of adopted. Absent: any process of this name is adopted. */
  readonly revision?: string;
  /** An open file that the process gets as descriptor 3. */
  readonly descriptor?: number;
}

/** The current state of a kept process, written to the supervisor's table, which `status` reads. */
export interface ProcessState extends Life {
  readonly name: string;
  readonly state: 'running' | 'waiting' | 'stopped';
  readonly pid?: number;
  /** Identifies the process together with the pid, since pids are reused. */
  readonly startMark?: string;
  readonly startedAtMs?: number;
  readonly revision?: string | undefined;
  /** 'exit 1', 'SIGKILL', or 'gone' if its end was not observed. */
  readonly lastEnd?: string;
  readonly logFile: string;
}

export interface SupervisorState extends Life {
  readonly pid: number;
  readonly startMark: string;
  readonly startedAtMs: number;
  /** The version of its program. It stays in the table after the end. Absent before 0.4. */
  readonly version?: string;
}

export interface ProcessTable {
  readonly supervisor: SupervisorState;
  readonly processes: readonly ProcessState[];
}

/** Undefined if the table is missing or cannot be read. */
export function readProcessTable(file: string): ProcessTable | undefined {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as ProcessTable;
  } catch {
    return undefined;
  }
}

export function writeProcessTable(file: string, table: ProcessTable): void {
  writeFileAtomically(file, `${JSON.stringify(table, null, 2)}\n`, 0o644);
}

import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { TaskGroup } from '@trireme/async';
import { invariant, messageOf } from '@trireme/base';
import { type Logger, sleep, type Time, type Timer } from '@trireme/ports';
import { endProcess, isAlive, isRunning, startMarkOf } from './process-identity.ts';
import {
  type ProcessSpec,
  type ProcessState,
  readProcessTable,
  type SupervisorState,
  writeProcessTable,
} from './process-table.ts';
import { thisVersion } from './program-version.ts';
import { firstLife, type Life, nextLife, restartDelayMs } from './restart-delay.ts';
import { boundLogs, type LogLimits } from './rotate-log.ts';
import { spawnDetached } from './spawn-detached.ts';

/**
 * Keeps processes running, and restarts a process that ends, with a growing delay. The processes outlive their supervisor: the
 * next supervisor with the same table adopts them, so restarting a supervisor does not disturb them.
 */
export interface Supervisor {
  /** Adopts or starts the process. Does nothing if the name is already kept. */
  keep(spec: ProcessSpec): void;
  /** As `keep`, but calls `specNow` before each start, for processes whose command line depends on the state of the machine. */
  keepAs(name: string, specNow: () => ProcessSpec): void;
  /** Ends a process and forgets it, also one of the previous supervisor that was not adopted. */
  drop(name: string, graceMs?: number): Promise<void>;
  states(): readonly ProcessState[];
  /** Ends all processes at once: SIGTERM, then SIGKILL after `graceMs`. */
  stop(graceMs?: number): Promise<void>;
  /** Stops supervising. The processes continue to run. */
  release(): void;
}

export interface SupervisorDeps {
  readonly time: Time;
  readonly logger: Logger;
}

export interface SupervisorOptions {
  /** Where `status` and the next supervisor look up the processes. */
  readonly tableFile: string;
  /** Size limits of the processes' logs. */
  readonly logLimits?: LogLimits;
  /** The number of restarts under the previous supervisor, if this one replaces it. */
  readonly life?: Life;
}

const adoptedPollMs = 250;
const tableRetryMs = 1000;
const defaultGraceMs = 10_000;

export const createSupervisor = (deps: SupervisorDeps, options: SupervisorOptions): Supervisor =>
  new ProcessSupervisor(deps, options);

class ProcessSupervisor implements Supervisor {
  readonly #deps: SupervisorDeps;
  readonly #tableFile: string;
  readonly #self: SupervisorState;
  /** The processes of the previous supervisor. */
  #before: readonly ProcessState[];
  readonly #kept = new Map<string, { readonly specNow: () => ProcessSpec; state: ProcessState }>();
  readonly #tasks: TaskGroup;
  /** The table belongs to another supervisor, or is removed with its directory: ends that are reported late must not write it. */
  #isClosed = false;
  #tableRetry: Timer | undefined;

  constructor(deps: SupervisorDeps, { tableFile, logLimits, life = firstLife }: SupervisorOptions) {
    const startMark = startMarkOf(process.pid);
    invariant(startMark, 'a running process has a start mark');
    this.#deps = deps;
    this.#tableFile = tableFile;
    this.#self = { pid: process.pid, startMark, startedAtMs: deps.time.now(), ...life, version: thisVersion() };
    this.#before = (readProcessTable(tableFile)?.processes ?? []).filter(isRunning);
    this.#tasks = new TaskGroup((task, error) =>
      deps.logger.log('error', `cannot ${task}`, { error: messageOf(error) }),
    );
    // Child processes are unreferenced, so only this loop keeps the supervisor's own process alive.
    const logFiles = (): readonly string[] => this.states().map(({ logFile }) => logFile);
    this.#tasks.start('rotate logs', (signal) => boundLogs(deps, logFiles, signal, logLimits));
  }

  keep(spec: ProcessSpec): void {
    this.keepAs(spec.name, () => spec);
  }

  keepAs(name: string, specNow: () => ProcessSpec): void {
    if (this.#kept.has(name)) return;
    const { time, logger } = this.#deps;
    const spec = specNow();
    const known = spec.lifeline || spec.attach ? undefined : this.#before.find((state) => state.name === name);
    const fresh: ProcessState = { name, state: 'waiting', ...firstLife, logFile: spec.logFile };
    this.#kept.set(name, { specNow, state: fresh });
    if (!known || !isRunning(known)) return void this.#start(spec, fresh);
    logger.log('info', 'adopted running process', { process: name, pid: known.pid });
    this.#record(name, known);
    const onEnd = this.#endListener(spec);
    this.#tasks.start(`watch ${name}`, async (signal) => {
      const sinceMs = time.monotonic();
      while (!signal.aborted && isAlive(known.pid, known.startMark)) await sleep(time, adoptedPollMs, signal);
      if (!signal.aborted) onEnd('gone', time.monotonic() - sinceMs);
    });
    if (spec.revision === undefined || spec.revision === known.revision) return;
    logger.log('info', 'restarting process, because its program or options have changed', { process: name });
    this.#tasks.start(`end ${name}`, () => endProcess(time, known.pid, known.startMark, defaultGraceMs));
  }

  async drop(name: string, graceMs = defaultGraceMs): Promise<void> {
    const state = this.#kept.get(name)?.state ?? this.#before.find((each) => each.name === name);
    if (!state) return;
    this.#kept.delete(name);
    if (isRunning(state)) await endProcess(this.#deps.time, state.pid, state.startMark, graceMs);
    this.#before = this.#before.filter((each) => each.name !== name);
    this.#writeTable();
  }

  states(): readonly ProcessState[] {
    return [...this.#kept.values()].map((entry) => entry.state);
  }

  async stop(graceMs = defaultGraceMs): Promise<void> {
    const running = this.states().filter(isRunning);
    await Promise.all([
      this.#tasks.stop(),
      ...running.map(({ pid, startMark }) => endProcess(this.#deps.time, pid, startMark, graceMs)),
    ]);
    for (const [name, { state }] of this.#kept) this.#record(name, { ...state, state: 'stopped' });
    this.#isClosed = true;
  }

  release(): void {
    void this.#tasks.stop();
    this.#isClosed = true;
  }

  #record(name: string, state: ProcessState): void {
    const entry = this.#kept.get(name);
    invariant(entry, `${name} is not kept here`);
    entry.state = state;
    this.#writeTable();
  }

  /** A full disk must not end the supervisor, so a failed write is repeated later. */
  #writeTable(): void {
    // If this supervisor ended now, the next one could not find the processes that are not adopted yet without these entries.
    const unadopted = this.#before.filter(({ name }) => !this.#kept.has(name));
    const wasFailing = this.#tableRetry !== undefined;
    this.#tableRetry?.cancel();
    this.#tableRetry = undefined;
    try {
      mkdirSync(dirname(this.#tableFile), { recursive: true });
      writeProcessTable(this.#tableFile, { supervisor: this.#self, processes: [...this.states(), ...unadopted] });
    } catch (error) {
      const about = { file: this.#tableFile, error: messageOf(error) };
      if (!wasFailing) this.#deps.logger.log('warn', 'cannot write the table of processes, retrying', about);
      this.#tableRetry = this.#deps.time.after(tableRetryMs, () => this.#isClosed || this.#writeTable());
    }
  }

  #start(spec: ProcessSpec, state: ProcessState): void {
    if (this.#tasks.signal.aborted) return;
    const { time } = this.#deps;
    const pid = spawnDetached(spec, time, this.#endListener(spec));
    const startMark = pid && startMarkOf(pid);
    if (!pid || !startMark) return;
    const running = { name: spec.name, pid, startMark, startedAtMs: time.now(), logFile: spec.logFile } as const;
    this.#record(spec.name, { ...state, ...running, revision: spec.revision, state: 'running' });
  }

  /** The end of a dropped process may be noticed when another process has its name. */
  #endListener(spec: ProcessSpec): (lastEnd: string, livedMs: number) => void {
    const entry = this.#kept.get(spec.name);
    return (lastEnd, livedMs) => {
      if (this.#kept.get(spec.name) === entry) this.#onDeath(spec, lastEnd, livedMs);
    };
  }

  #onDeath({ name, logFile }: ProcessSpec, lastEnd: string, livedMs: number): void {
    const entry = this.#kept.get(name);
    if (!entry || this.#isClosed) return;
    const stopped = this.#tasks.signal.aborted;
    const { restarts, quickDeaths } = stopped ? entry.state : nextLife(entry.state, livedMs);
    const dead: ProcessState = {
      name,
      logFile,
      restarts,
      quickDeaths,
      lastEnd,
      state: stopped ? 'stopped' : 'waiting',
    };
    this.#record(name, dead);
    if (stopped) return;
    const delayMs = restartDelayMs(dead);
    this.#deps.logger.log('warn', 'process ended, starting it again', { process: name, lastEnd, delayMs });
    this.#deps.time.after(delayMs, () => {
      if (this.#kept.get(name) === entry) this.#start(entry.specNow(), dead);
    });
  }
}

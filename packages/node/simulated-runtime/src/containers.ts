import {
  type ContainerConfig,
  type ContainerState,
  type ContainerStatus,
  type ContainerSummary,
  RuntimeError,
} from '@trireme/ports';
import { exitAfter, type LogStream, type Program, type Step } from './behaviour.ts';
import { createFileTree } from './files/file-tree.ts';
import { behaviourOfContainer, imageInfo } from './images.ts';
import { commandProgram } from './process/command-program.ts';
import { runProgram } from './process/run-program.ts';
import { measure } from './stats.ts';
import { type Container, newId, notify, type Sandbox, viewOf, type World } from './world.ts';

const minimumMemoryBytes = 2 * 1024 * 1024;

export function createContainer(world: World, sandbox: Sandbox, config: ContainerConfig): Container {
  if (!imageInfo(world, config.image)) {
    throw new RuntimeError('image-not-found', `create container ${config.name}: image "${config.image}" not found`);
  }
  const refusal = behaviourOfContainer(world, { sandbox, config })?.createError;
  if (refusal !== undefined) throw new RuntimeError('failed', refusal);
  return addContainer(world, sandbox, config);
}

export function addContainer(
  world: World,
  sandbox: Sandbox,
  config: ContainerConfig,
  id = newId(world.random),
): Container {
  const container: Container = {
    id,
    sandbox,
    config,
    createdAtMs: world.time.now(),
    state: 'created',
    startedAtMs: 0,
    finishedAtMs: 0,
    exitCode: 0,
    reason: '',
    message: '',
    memoryBytes: minimumMemoryBytes + Math.floor(world.random.float() * 8 * minimumMemoryBytes),
    cpuCoreNanoSeconds: 0,
    measuredAtMs: 0,
    files: createFileTree(),
    program: undefined,
    killTimer: undefined,
    watchers: new Set(),
    onExit: new Set(),
  };
  world.containers.set(container.id, container);
  setState(world, container, 'created');
  notify(world, container);
  return container;
}

export function startContainer(world: World, container: Container): void {
  if (container.state !== 'created') {
    throw new RuntimeError('failed', `start container ${container.id}: it is ${container.state}, not created`);
  }
  const { sandbox } = container;
  const refusal = sandbox.ready
    ? behaviourOfContainer(world, container)?.startError
    : `sandbox ${sandbox.id} is not running`;
  if (refusal !== undefined) {
    endContainer(world, container, 128, 'StartError', refusal);
    throw new RuntimeError('failed', refusal);
  }
  setState(world, container, 'running');
  container.startedAtMs = world.time.now();
  container.measuredAtMs = container.startedAtMs;
  container.program = runProgram(world.time, programOf(world, container), {
    onLog: (stream, line) => writeLog(world, container, stream, line),
    onExit: (code, reason) => endContainer(world, container, code, reason),
  });
  notify(world, container);
}

const simulationNotice: Step = {
  do: 'log',
  stream: 'stderr',
  line: 'trireme: this node is simulated. The image was not pulled, and its program does not run.',
};

function programOf(world: World, container: Container): Program {
  const behaviour = behaviourOfContainer(world, container);
  const view = viewOf(world, container);
  const ends = container.config.runsToCompletion ?? false;
  const told = behaviour?.ignoreCommand
    ? undefined
    : commandProgram(view.command, {
        env: view.env,
        hostname: view.hostname,
        // A registered program replaces unknown commands.
        unknownPrograms: ends && !behaviour?.program ? 'succeed' : 'run-on',
      });
  const ofCommand = view.command.length > 0 && told ? told : undefined;
  const program = ofCommand ?? behaviour?.program ?? (ends ? exitAfter(0, 0) : []);
  const steps = typeof program === 'function' ? program(view) : program;
  // An empty log would look as if the real program ran and said nothing. A test that describes the image knows better.
  return ofCommand || behaviour ? steps : [simulationNotice, ...steps];
}

function logPathOf(container: Container): string {
  return `${container.sandbox.config.logDirectory}/${container.config.logPath}`;
}

function writeLog(world: World, container: Container, stream: LogStream, line: string): void {
  if (container.config.logPath !== '') {
    world.logs.appendLog(logPathOf(container), container.config.tty ? 'stdout' : stream, line, world.time.now());
  }
  for (const watcher of container.watchers) watcher(stream, line);
}

/** Ends the container now. Can be repeated. */
export function endContainer(world: World, container: Container, code: number, reason: string, message = ''): void {
  if (container.state === 'exited') return;
  if (container.state === 'running') measure(world, container);
  container.program?.kill();
  container.killTimer?.cancel();
  setState(world, container, 'exited');
  container.finishedAtMs = world.time.now();
  container.exitCode = code;
  container.reason = reason;
  container.message = message;
  for (const listener of container.onExit) listener();
  container.onExit.clear();
  notify(world, container);
}

/** Resolves when the container has ended: soon after SIGTERM, or at the timeout if the process ignores SIGTERM. */
export function stopContainer(world: World, container: Container, timeoutSeconds: number): Promise<void> {
  if (container.state !== 'running') {
    if (container.state === 'created') endContainer(world, container, 137, 'Error');
    return Promise.resolve();
  }
  const behaviour = behaviourOfContainer(world, container);
  const termMs = behaviour?.ignoresTerm ? Number.POSITIVE_INFINITY : world.delays.termMs;
  const killMs = Math.max(0, timeoutSeconds) * 1000;
  const obeys = termMs < killMs;
  return new Promise((resolve) => {
    container.onExit.add(resolve);
    container.killTimer?.cancel();
    container.killTimer = world.time.after(Math.min(termMs, killMs), () => {
      const code = obeys ? (behaviour?.termExitCode ?? 143) : 137;
      endContainer(world, container, code, code === 0 ? 'Completed' : 'Error');
    });
  });
}

export function setState(world: World, container: Container, state: ContainerState): void {
  container.state = state;
  if (world.containers.has(container.id)) world.containerSummaries.set(container.id, summaryOf(container));
}

export function forgetContainer(world: World, id: string): void {
  world.containers.delete(id);
  world.containerSummaries.delete(id);
}

function summaryOf(container: Container): ContainerSummary {
  return {
    id: container.id,
    sandboxId: container.sandbox.id,
    name: container.config.name,
    attempt: container.config.attempt,
    state: container.state,
    createdAtMs: container.createdAtMs,
    labels: container.config.labels,
    annotations: container.config.annotations,
  };
}

export function statusOf(world: World, container: Container): ContainerStatus {
  const info = imageInfo(world, container.config.image);
  return {
    ...summaryOf(container),
    startedAtMs: container.startedAtMs,
    finishedAtMs: container.finishedAtMs,
    exitCode: container.exitCode,
    reason: container.reason,
    message: container.message,
    image: info?.repoTags[0] ?? container.config.userImage,
    imageRef: info?.repoDigests[0] ?? container.config.image,
    logPath: logPathOf(container),
  };
}

import { cpSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { endProcess, isRunning, readVersion } from '@trireme/adapter-supervisor';
import { readJsonFile, runCommand, writeFileDurably } from '@trireme/adapter-system';
import { formatBytes } from '@trireme/adapter-terminal';
import { nodeFileName, readNodeIdentity } from '@trireme/agent';
import { CodedError } from '@trireme/base';
import type { Time } from '@trireme/ports';
import { freeDiskBytes, type KeptClusters } from '@trireme/target';
import { type Change, type Order, type PartPlace, versionText } from '@trireme/upgrade-api';
import { upgradeFiles } from '@trireme/upgrade-api/node';
import type { JobResult as Result } from '../../host/carry-out.ts';
import { type Candidate, restartWithChecks } from '../../host/restart-with-checks.ts';
import { installProgram, pruneReleases } from './install-program.ts';
import { createKeeperLauncher } from './keeper-launcher.ts';
import type { Launcher } from './launcher.ts';
import { checkPart } from './part-checks.ts';
import { tableOf } from './running-process.ts';
import { createServiceLauncher, requireServices } from './service-launcher.ts';

interface StoredChange<Launch> extends Change {
  readonly forth: Launch;
  readonly back: Launch;
  /** Only if `forth` has brought Node.js to a part that ran `to` already: how to start it as before. */
  readonly formerNodeJs?: Launch;
  /** The entry of the former program's bundle. */
  readonly formerEntry: string;
  /** The certificates of a node of 0.1. A newer agent renews them with a CA that members of 0.1 do not know. */
  readonly identity?: string | undefined;
}

/** For the unpacked archive, the release and its Node.js, with room to spare. */
const programBytes = 2 ** 30;
const keptChanges = 3;
const memberData = ['log', 'state', 'pki', 'member.json'];

/** Carries out an order on this machine. Throws only before it has stopped the part. */
export async function runJob(time: Time, clusters: KeptClusters, place: PartPlace, order: Order): Promise<Result> {
  const run = <Launch>(launcher: Launcher<Launch>): Promise<Result> =>
    order.type === 'prepare' ? prepare(time, launcher, place, order) : restart(time, launcher, place, order);
  if (place.keeper) {
    const { keeper, directory = '' } = clusters.read(place.keeper.clusterName);
    return run(createKeeperLauncher(time, keeper, directory, place.keeper.process));
  }
  if (existsSync(join(place.directory, '../../cluster.json')))
    throw new CodedError(
      'wrong-flag',
      'take over a process of ./trireme up: name its cluster with --name, on its machine',
    );
  requireServices();
  return run(createServiceLauncher(time, place));
}

async function prepare<Launch>(
  time: Time,
  launcher: Launcher<Launch>,
  place: PartPlace,
  order: Order,
): Promise<Result> {
  const { version: to, running: from } = order;
  const problem = await checkPart(place, from, 0);
  if (problem) return { state: 'failed', problem: `${versionText(from)} ${problem}` };
  const copiedBytes = from === undefined && place.role === 'member' ? await dataBytes(place.directory) : 0;
  requireSpace(place.directory, programBytes + copiedBytes);
  requireSpace(join(launcher.root, 'opt'), programBytes);
  const { back, forth, entry } = await launcher.describe(await installProgram(launcher, place, order));
  const hasWayBack = existsSync(entry) && readVersion(entry) === from;
  if (!hasWayBack && !order.allowsNoRollback)
    throw new CodedError(
      'no-way-back',
      `${entry} is no longer the program that runs, so it could not go back. Put that program back and run the upgrade from another directory, or add --allow-no-rollback`,
    );
  const isOfFirstRelease = place.role === 'node' && readNodeIdentity(place.directory)?.trustId === undefined;
  const identity = isOfFirstRelease ? readFileSync(join(place.directory, nodeFileName), 'utf8') : undefined;
  const change: StoredChange<Launch> = {
    from,
    to,
    atMs: time.now(),
    hasWayBack,
    back,
    forth,
    formerEntry: entry,
    identity,
  };
  const earlier = readChanges<Launch>(place);
  // A new Node.js must not hide the way back to the former version.
  const arrival = earlier.find((each) => from === to && each.to === to && each.from !== to);
  const next = arrival ? { ...arrival, forth, formerNodeJs: back } : change;
  writeChanges(place, [next, ...earlier.filter((each) => each.to !== to)].slice(0, keptChanges));
  return { state: 'done' };
}

async function restart<Launch>(
  time: Time,
  launcher: Launcher<Launch>,
  place: PartPlace,
  order: Order,
): Promise<Result> {
  const changes = readChanges<Launch>(place);
  const change = changes.find(({ to }) => to === order.version);
  if (!change) throw new CodedError('not-prepared', `${order.type} ${order.version}: it was not installed here`);
  const hasWayBack =
    change.hasWayBack && existsSync(change.formerEntry) && readVersion(change.formerEntry) === change.from;
  if (!hasWayBack && order.type === 'revert')
    throw new CodedError('no-way-back', `go back: ${change.formerEntry} is no longer ${versionText(change.from)}`);
  let sinceMs = 0;
  const candidate = (version: string | undefined, launch: Launch, whileStopped: () => Promise<void>): Candidate => ({
    version,
    async start() {
      await launcher.stop();
      await whileStopped();
      sinceMs = time.now();
      await launcher.start(launch);
    },
  });
  const endControllers = () => endChildren(time, place, ['controllers']);
  const forth = candidate(change.to, change.forth, async () => {
    if (order.type === 'switch' && change.from === undefined && place.role === 'member') copyData(place.directory);
    await endControllers();
  });
  const back = candidate(change.from, change.back, async () => {
    if (change.identity !== undefined) writeFileDurably(join(place.directory, nodeFileName), change.identity, 0o600);
    await endChildren(time, place, ['controllers', 'proxy']);
  });
  const ports = {
    time,
    check: (version: string | undefined) => checkPart(place, version, sinceMs),
    crashes: launcher.crashes,
    lastLogLine() {
      const lines = launcher.lastLogLines();
      return lines.findLast((line) => /^trireme: |error/i.test(line)) ?? lines.at(-1) ?? '';
    },
  };
  const former = change.formerNodeJs && candidate(change.to, change.formerNodeJs, endControllers);
  const result = await (order.type === 'revert'
    ? restartWithChecks(ports, back, former ?? forth, order.timeoutMs)
    : restartWithChecks(ports, forth, former ?? (hasWayBack ? back : undefined), order.timeoutMs));
  if (result.state !== 'done') return result;
  if (order.type === 'switch')
    pruneReleases(launcher.root, [...changes.map(({ formerEntry }) => formerEntry), ...launcher.programs()]);
  // The version does not show that a change of only Node.js is undone.
  else if (change.from === change.to) writeChanges(place, changes.toSpliced(changes.indexOf(change), 1));
  return result;
}

function writeChanges({ directory }: PartPlace, changes: readonly StoredChange<unknown>[]): void {
  writeFileDurably(upgradeFiles(directory).changes, JSON.stringify(changes), 0o600);
}

function readChanges<Launch>({ directory }: PartPlace): readonly StoredChange<Launch>[] {
  return readJsonFile<readonly StoredChange<Launch>[]>(upgradeFiles(directory).changes) ?? [];
}

/** The next server or agent would adopt them, with the program that started them. */
async function endChildren(time: Time, place: PartPlace, names: readonly string[]): Promise<void> {
  for (const child of tableOf(place)?.processes ?? [])
    if (names.includes(child.name) && isRunning(child)) await endProcess(time, child.pid, child.startMark, 10_000);
}

/** A member that goes back keeps its present data: with this copy it would forget writes that it has acknowledged. */
function copyData(directory: string): void {
  const copy = join(upgradeFiles(directory).directory, 'data-before');
  rmSync(copy, { recursive: true, force: true });
  for (const name of memberData) cpSync(join(directory, name), join(copy, name), { recursive: true });
}

async function dataBytes(directory: string): Promise<number> {
  // du fails if the store deletes a file meanwhile, and still prints the sum.
  const { stdout } = await runCommand('du', ['-skc', ...memberData.map((name) => join(directory, name))]);
  return 1024 * Number(/(\d+)\s+total/.exec(stdout)?.[1] ?? 0);
}

function requireSpace(directory: string, neededBytes: number): void {
  const freeBytes = freeDiskBytes(directory);
  if (freeBytes !== undefined && freeBytes < neededBytes)
    throw new CodedError(
      'no-space',
      `${directory} has ${formatBytes(freeBytes)} free, and the upgrade needs ${formatBytes(neededBytes)}`,
    );
}

import { randomBytes } from 'node:crypto';
import { appendFileSync, copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { untilAborted } from '@trireme/async';
import { createNetwork, type Machine, type Network } from '@trireme/machines';
import { canRunContainers, canUseS3, eventually, hasPrograms } from '@trireme/programs';
import { createSeededRandom } from '@trireme/testkit';
import { startClient } from './client.ts';
import { clockVariables, findFaketime, setClock } from './clocks.ts';
import { findLostWrites, untilHealed } from './health.ts';
import { judgeRegisters } from './judge.ts';
import { type History, startLoad } from './load.ts';
import { createOperator, startRepository } from './operator.ts';
import { type MachineFaultName, machineFaults, planFaults, type Step } from './plan.ts';
import type { HealedFault, MachinesReport } from './report.ts';
import type { Stage } from './stage.ts';
import { workloads } from './workloads.ts';

export interface MachinesOptions {
  readonly seed: number;
  readonly faults: readonly MachineFaultName[];
  /** No fault begins after this time, once each has happened. It includes the setup. */
  readonly durationMs: number;
  /** Gets each line of the timeline. */
  readonly print?: (line: string) => void;
  readonly signal?: AbortSignal;
}

interface Site extends MachinesOptions {
  readonly clusterName: string;
  readonly network: Network;
  readonly directory: string;
  readonly logDirectory: string;
  say(text: string): void;
}

const needs = (faults: readonly MachineFaultName[], what: string): boolean =>
  faults.some((name) => machineFaults[name].needs === what);

/** Whether this machine has all that the faults need. If not, it prints what is missing. */
export function canRunMachines(faults: readonly MachineFaultName[]): boolean {
  const what = 'faults to whole machines';
  if (!canRunContainers(what) || !hasPrograms(what, 'mkfs.ext4', 'losetup', 'perl')) return false;
  if (needs(faults, 'repository') && !canUseS3(what)) return false;
  if (!needs(faults, 'faketime') || findFaketime()) return true;
  console.error(`\n*** SKIPPED: ${what}. Clock jumps need libfaketime: install it. ***\n`);
  return false;
}

/** Sets up three machines, injects faults until the time is over or a problem shows, and removes the machines. */
export async function runMachines(options: MachinesOptions): Promise<MachinesReport> {
  const startMs = performance.now();
  const elapsedMs = (): number => performance.now() - startMs;
  const clusterName = `faults-${randomBytes(3).toString('hex')}`;
  const network = await createNetwork(clusterName);
  const directory = mkdtempSync(join(tmpdir(), 'trireme-operator-'));
  const logDirectory = mkdtempSync(join(tmpdir(), 'trireme-machine-faults-'));
  const say = (text: string): void => {
    const line = `${new Date().toISOString().slice(11, 19)} ${(performance.now() / 1000).toFixed(1).padStart(7)}  ${text}`;
    appendFileSync(join(logDirectory, 'timeline.log'), `${line}\n`);
    options.print?.(line);
  };
  const healed: HealedFault[] = [];
  const problems: string[] = [];
  let stage: Stage | undefined;
  const work = async (): Promise<void> => {
    stage = await setUp({ ...options, clusterName, network, directory, logDirectory, say });
    await untilHealed(stage);
    for (const step of planFaults(options.seed, options.faults)) {
      if (problems.length > 0 || (healed.length >= options.faults.length && elapsedMs() > options.durationMs)) return;
      healed.push(await inject(stage, step));
      problems.push(...(await findLostWrites(stage)));
    }
  };
  const interrupt = async (): Promise<void> => {
    await untilAborted(options.signal ?? new AbortController().signal);
    throw new Error('the run was interrupted');
  };
  await Promise.race([work(), interrupt()]).catch((error: unknown) => problems.push(withCauses(error)));
  await stage?.load.stop();
  if (stage && problems.length === 0)
    problems.push(...(await findLostWrites(stage).catch((error) => [withCauses(error)])));
  const history = stage?.load.history ?? { registers: [], writes: [] };
  try {
    problems.push(...judgeRegisters(history.registers));
    if (problems.length > 0) await keepEvidence(logDirectory, network.machines, history);
    else rmSync(logDirectory, { recursive: true });
  } finally {
    await network.close();
    rmSync(directory, { recursive: true });
  }
  const kept = problems.length > 0 ? { kept: logDirectory } : {};
  return { seed: options.seed, durationMs: elapsedMs(), healed, history, problems, ...kept };
}

async function setUp(site: Site): Promise<Stage> {
  const { network, directory, faults, say } = site;
  const machines: Machine[] = [];
  for (const name of ['m1', 'm2', 'm3']) {
    const env = needs(faults, 'faketime') ? clockVariables(directory, name) : {};
    machines.push(await network.add(name, { systemd: true, diskImage: true, env }));
  }
  const [first, ...others] = machines as [Machine, ...Machine[]];
  const laptop = await network.add('laptop', { systemd: false });
  const repository = needs(faults, 'repository') ? await startRepository(laptop) : undefined;
  const operator = createOperator({ ...site, repository });
  await operator.create(first);
  const kubeconfig = join(directory, 'kubeconfig');
  copyFileSync(first.path('/var/lib/trireme/server/admin.kubeconfig'), kubeconfig);
  const client = await startClient(laptop, directory, kubeconfig);
  for (const [path, object] of Object.entries(workloads)) await client.require(first, 'POST', path, object);
  // The database starts on the only node, so that a seed hits it in the same steps each time.
  await eventually(
    'the database answers',
    async () => (await client.database(first, '/rows')).status === 200 || undefined,
  );
  for (const machine of others) await operator.join(machine, first);
  const load = await startLoad(client, machines, createSeededRandom(site.seed));
  return { machines, client, load, operator, say, setClock: ({ name }, seconds) => setClock(directory, name, seconds) };
}

async function inject(stage: Stage, { fault, victim: index, holdMs, seed }: Step): Promise<HealedFault> {
  const [victim, ...others] = [0, 1, 2].map((offset) => stage.machines[(index + offset) % 3]) as [
    Machine,
    Machine,
    Machine,
  ];
  stage.say(`FAULT ${fault} (${victim.name}, ${holdMs / 1000} s)`);
  await machineFaults[fault].run(stage, { victim, others, holdMs, pick: createSeededRandom(seed).pick });
  stage.say('the fault is over');
  const endMs = performance.now();
  await untilHealed(stage);
  stage.say('healed');
  return { fault, healedMs: performance.now() - endMs };
}

async function keepEvidence(directory: string, machines: readonly Machine[], history: History): Promise<void> {
  for (const [name, rows] of Object.entries<readonly object[]>({ ...history }))
    writeFileSync(join(directory, `${name}.jsonl`), rows.map((row) => `${JSON.stringify(row)}\n`).join(''));
  const views = ['status', 'kubectl get pods,nodes,pv,events -A -o wide --request-timeout 5s'];
  for (const machine of machines) {
    const file = join(directory, `${machine.name}.log`);
    appendFileSync(file, machine.log());
    try {
      for (const words of views) {
        const { stdout, stderr } = await machine.run(`trireme ${words}`, { timeoutMs: 15_000 });
        appendFileSync(file, `\n--- trireme ${words}\n${stdout}${stderr}`);
      }
    } catch {
      // The machine is off.
    }
  }
}

function withCauses(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const cause = error instanceof AggregateError ? error.errors[0] : error.cause;
  return cause === undefined ? error.message : `${error.message}: ${withCauses(cause)}`;
}

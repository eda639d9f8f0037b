import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { type ConfigEntry, hasSystemd } from '@trireme/adapter-installation';
import { tryLock } from '@trireme/adapter-supervisor';
import { readJsonFile, syncDirectory, writeFileDurably } from '@trireme/adapter-system';
import { createProgress } from '@trireme/adapter-terminal';
import { CodedError } from '@trireme/base';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { Digests } from '../changes.ts';
import type { OldInstallation } from '../old-installation.ts';
import type { VolumeMove } from './move-files.ts';

const recordFile = '/etc/trireme/adoption.json';

/** A machine's part in a move. It has all that is needed to continue, or to go back, while no cluster answers. */
export interface AdoptionRecord {
  readonly phase: 'moving' | 'moved' | 'undoing' | 'finalizing';
  /** The titles of the finished steps. */
  readonly done: readonly string[];
  /** With only the units and scripts that this machine has. */
  readonly old: OldInstallation;
  /** The old cluster's kubeconfig. Only the server has one. */
  readonly from?: string | undefined;
  /** Only the other machines have one. */
  readonly token?: string | undefined;
  readonly nodeName: string;
  readonly podCidr: string;
  readonly given: readonly ConfigEntry[];
  readonly configBefore: readonly ConfigEntry[];
  readonly serverDir: string;
  readonly agentDir: string;
  /** Directories of the old cluster whose paths the node needs. */
  readonly displaced: readonly string[];
  readonly volumes: readonly VolumeMove[];
  readonly pods: readonly Pod[];
  readonly digests?: Digests;
}

export function readRecord(): AdoptionRecord | undefined {
  const record = readJsonFile<AdoptionRecord>(recordFile);
  if (record?.phase || !existsSync(recordFile)) return record;
  throw refusal(`${recordFile} is damaged, and only that file knows where the volumes came from. Put it back`);
}

export function writeRecord(record: AdoptionRecord): AdoptionRecord {
  writeWithDirectory(recordFile, JSON.stringify(record), 0o700);
  return record;
}

export function removeRecord(): void {
  rmSync(recordFile);
  syncDirectory(dirname(recordFile));
}

/** `mode`: of a new directory. The file gets it too, without the right to execute. */
export function writeWithDirectory(file: string, text: string, mode: number): void {
  mkdirSync(dirname(file), { recursive: true, mode });
  syncDirectory(dirname(dirname(file)));
  writeFileDurably(file, text, mode & 0o666);
}

export function refusal(text: string): CodedError {
  return new CodedError('adoption-refused', `adopt: ${text}`);
}

/** A step is durable when it returns. It can be repeated after an interruption or a reboot at any point. */
export type Step = readonly [title: string, run: (record: AdoptionRecord) => unknown];

/** A step may write the record itself. */
export async function runSteps(first: AdoptionRecord, steps: readonly Step[]): Promise<AdoptionRecord> {
  let record = writeRecord(first);
  for (const [title, run] of steps.filter(([each]) => !first.done.includes(each))) {
    await createProgress().stage(title, async () => {
      await run(record);
      record = writeRecord({ ...(readRecord() ?? record), done: [...record.done, title] });
    });
  }
  return record;
}

export async function withLock(work: () => Promise<void>): Promise<void> {
  if (process.getuid?.() !== 0 || !hasSystemd()) throw refusal('this needs root and systemd. Use sudo, or --dry-run');
  const lock = await tryLock('/run/trireme-adopt.lock');
  if (!lock) throw refusal('the command already runs on this machine. Wait for it');
  await work().finally(() => lock.remove());
}

/** `setup` would start a node beside the old pods, and `uninstall` would delete the old cluster's volumes. */
export function refuseDuringAdoption(command: 'setup' | 'uninstall'): void {
  const phase = readRecord()?.phase;
  if (phase === undefined || (phase === 'moved' && command === 'setup')) return;
  const next = { moving: '', moved: ' --undo, or with --finalize', undoing: ' --undo', finalizing: ' --finalize' };
  throw new CodedError('adopting', `${command}: this machine is in a move. First run ./trireme adopt${next[phase]}`);
}

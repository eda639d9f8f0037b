import { hash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { readJsonFile, writeFileDurably } from '@trireme/adapter-system';
import { CodedError, messageOf } from '@trireme/base';
import { type Logger, sleep, type Time } from '@trireme/ports';
import { dataDirectoryOf, defaultConfigFile } from './config-file.ts';
import { type DataOwner, type DataRecord, type DataVerdict, type FoundData, judgeData } from './judge-data.ts';
import { serviceFiles } from './service-files.ts';
import { commandOfUnit, isUnitOfSetup, type ServicePart } from './unit-file.ts';

/** The data directory of a machine's server or agent, with the way to read it. */
export interface PartData {
  readonly part: ServicePart;
  readonly directory: string;
  /** '/' except in tests. */
  readonly root?: string | undefined;
  /** The token of a start with --join. '-': a person gives it on standard input. */
  readonly token: string | undefined;
  /** Changes nothing. */
  find(record: DataRecord): Promise<FoundData>;
}

const pollMs = 2000;
const remindMs = 60_000;

/** Undefined if the part has never run here. A damaged record still proves that it has, and so does a unit of `setup`. */
export function readDataRecord(part: ServicePart, root?: string): DataRecord | undefined {
  const { record, unit } = serviceFiles(part, root);
  if (!existsSync(record) && !(existsSync(unit) && isUnitOfSetup(readFileSync(unit, 'utf8')))) return undefined;
  const stored = readJsonFile<DataRecord | { readonly isNew: true }>(record);
  if (stored && 'isNew' in stored) return undefined;
  return { id: '', name: '', clusterName: '', age: 0, directory: '', ...stored };
}

export function hasRecordFile(part: ServicePart, root?: string): boolean {
  return existsSync(serviceFiles(part, root).record);
}

/** Lets the service of a part without a record start on an empty directory, until it has once started. */
export function allowFirstStart(part: ServicePart, root?: string): void {
  if (!hasRecordFile(part, root)) write(part, root, { isNew: true });
}

/** Call this when the part has started on its data. */
export function recordData({ part, directory, root, token }: PartData, owner: DataOwner): void {
  const known = token === undefined || token === '-' ? readDataRecord(part, root)?.token : hashOf(token);
  const memberId = part === 'agent' ? readDataRecord('server', root)?.id || undefined : undefined;
  write(part, root, { ...owner, directory, token: known, memberId });
}

/** Keeps the reason why the part does not run, for `status`. Its next start removes the reason. */
export function recordRefusal({ part, root }: PartData, error: unknown): void {
  const record = readDataRecord(part, root);
  const message = `The ${part} of this machine does not run: ${messageOf(error)}`;
  const refusal = { code: error instanceof CodedError ? error.code : '', message };
  if (record && record.refusal?.message !== message) write(part, root, { ...record, refusal });
}

export function forgetData(part: ServicePart, root?: string): void {
  rmSync(serviceFiles(part, root).record, { force: true });
}

/**
 * Whether this process is the machine's one server or agent: its service, or a process on the directory that the record or the
 * configuration file names. Any other process, such as one of `up`, has no record.
 */
export function isPartOfMachine(part: ServicePart, directory: string, argv = process.argv): boolean {
  if (process.getuid?.() !== 0) return false;
  const { unit } = serviceFiles(part);
  const flagsIn = (words: readonly string[]): string => words.slice(words.indexOf(part)).join('\0');
  if (readDataRecord(part)?.directory === directory) return true;
  if (existsSync(unit)) return flagsIn(commandOfUnit(readFileSync(unit, 'utf8'))) === flagsIn(argv);
  return existsSync(defaultConfigFile) && dataDirectoryOf(part) === directory;
}

/** Compares the data directory with the record. Changes nothing. */
export async function checkData({ part, directory, root, token, find }: PartData): Promise<DataVerdict> {
  const record = readDataRecord(part, root);
  if (!record) return { type: 'start' };
  const found = await find(record).catch(
    (error: unknown): FoundData => ({ type: 'damaged', problem: `the data cannot be read (${messageOf(error)})` }),
  );
  const recordFile = serviceFiles(part, root).record;
  return judgeData({ part, directory, recordFile, record, found, hasNewToken: isNewToken(record, token) });
}

/** A service keeps its token for years, so only another token shows that a person wants a new member or node. */
export function isNewToken(record: DataRecord | undefined, token: string | undefined): boolean {
  return token === '-' || (token !== undefined && record?.id !== '' && hashOf(token) !== record?.token);
}

/** Resolves when the part may start. Until then it writes nothing, and logs the cause each minute. */
export async function waitForData(
  { time, logger }: { readonly time: Time; readonly logger: Logger },
  data: PartData,
): Promise<Exclude<DataVerdict, { type: 'wait' }> & { readonly hasWaited: boolean }> {
  let logged: { readonly problem: string; readonly atMs: number } | undefined;
  for (; ; await sleep(time, pollMs)) {
    const verdict = await checkData(data);
    if (verdict.type !== 'wait') return { ...verdict, hasWaited: logged !== undefined };
    if (logged?.problem === verdict.problem && time.monotonic() < logged.atMs + remindMs) continue;
    logger.log('error', verdict.problem);
    logged = { problem: verdict.problem, atMs: time.monotonic() };
  }
}

function write(part: ServicePart, root: string | undefined, record: DataRecord | { readonly isNew: true }): void {
  const file = serviceFiles(part, root).record;
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  writeFileDurably(file, `${JSON.stringify(record, null, 2)}\n`, 0o600);
}

function hashOf(token: string): string {
  return hash('sha256', token).slice(0, 16);
}

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import {
  type DataOwner,
  type FoundData,
  isPartOfMachine,
  type PartData,
  readDataRecord,
  recordData,
  recordRefusal,
  waitForData,
} from '@trireme/adapter-installation';
import { isPeerListening } from '@trireme/adapter-peer';
import { readJsonFile, writeFileDurably } from '@trireme/adapter-system';
import { CodedError, hasCode, messageOf } from '@trireme/base';
import { type ClusterSecrets, type MemberRecord, peerCaBundle, planStart } from '@trireme/membership';
import {
  memberRecordFile,
  readMemberRecord,
  readNextStart,
  readOptionalToken,
  readSecrets,
  writeNextStart,
} from '@trireme/membership/node';
import { type CancelSignal, sleep, type World } from '@trireme/ports';
import { clusterMark } from '../backup/passphrase.ts';
import type { ServerOptions } from '../server-options.ts';
import { inspectDirectory } from './data-directory.ts';

/** A time of which the data knows nothing. A snapshot of the whole machine that was put back looks the same as a machine that was off. */
interface Pause {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** A file in the data directory. A copy of the directory has the values of the time when it was made. */
interface LastRun {
  readonly age?: number;
  readonly peerUrl?: string;
  readonly atMs?: number;
  readonly pause?: Pause | undefined;
  /** A person has chosen this data with `recover`, whatever its age. */
  readonly isRecovered?: true;
}

type DataOptions = Pick<ServerOptions, 'dataDir' | 'join' | 'token' | 'tokenFile'>;

const everyMs = 60_000;
const askMs = 3000;
/** Longer than a reboot. */
const pauseMs = 600_000;

const lastRunFile = (directory: string): string => join(directory, 'last-run.json');
const readLastRun = (directory: string): LastRun => readJsonFile<LastRun>(lastRunFile(directory)) ?? {};
const writeLastRun = (directory: string, run: LastRun): void =>
  writeFileDurably(lastRunFile(directory), `${JSON.stringify(run)}\n`, 0o600);

export function memberData(options: DataOptions, root?: string): PartData {
  const { dataDir: directory, tokenFile } = options;
  // Standard input can be read only once.
  const token = options.join.length === 0 ? undefined : tokenFile === '-' ? '-' : readOptionalToken(options);
  return { part: 'server', directory, root, token, find: () => findMember(directory) };
}

export function markRecovered(directory: string): void {
  writeLastRun(directory, { isRecovered: true });
}

async function findMember(directory: string): Promise<FoundData> {
  const facts = await inspectDirectory(directory);
  if (facts.nextStart && ['restored', 'join', 'removed'].includes(facts.nextStart)) return { type: 'noted' };
  const plan = planStart(facts, { joins: false });
  if (plan.type === 'refuse') return { type: 'damaged', problem: plan.problem };
  const owner = plan.type === 'resume' ? ownerOf(directory) : undefined;
  return owner ? { type: 'whole', ...owner } : { type: 'absent' };
}

function ownerOf(directory: string): DataOwner | undefined {
  const [record, secrets] = [readMemberRecord(directory), readSecrets(join(directory, 'pki'))];
  if (!record || !secrets) return undefined;
  const { age = 0, isRecovered } = readLastRun(directory);
  const { id, name, clusterName } = record;
  // A server on an etcd has no votes or writes to forget.
  const isAnyAge = isRecovered || record.usesEtcd;
  return { id: `${clusterMark(secrets)}/${id}`, name, clusterName, age: isAnyAge ? Number.POSITIVE_INFINITY : age };
}

/** Guards a member against a missing, foreign, old or copied data directory. */
export interface DataGuard {
  /** Throws 'copied' if this member answers at the address that it had before. */
  refuseCopy(record: MemberRecord, secrets: ClusterSecrets, peerUrl: string): Promise<void>;
  /** Throws the error of a start. If the cause is the member's identity, `status` on this machine shows it. */
  refuse(error: unknown): never;
  /** Notes that the member runs on this data now. Never throws. */
  record(peerUrl: string): void;
  /** The last pause, once `record` has run. */
  pause(): Pause | undefined;
  /** Calls `record` each minute, and a last time when the signal aborts. */
  keep(peerUrl: string, signal: CancelSignal): Promise<void>;
}

/** Resolves when the directory holds the member that this machine has had, or a person has replaced that member. */
export async function guardData(
  { time, logger }: Pick<World, 'time' | 'logger'>,
  options: DataOptions,
  machine: { readonly root?: string } | undefined = isPartOfMachine('server', options.dataDir) ? {} : undefined,
): Promise<DataGuard> {
  const { dataDir: directory } = options;
  const verdict = machine && (await waitForData({ time, logger }, memberData(options, machine.root)));
  if (verdict?.type === 'join' && verdict.isOutdated) writeNextStart(directory, { type: 'outdated' });
  if (verdict?.hasWaited && readNextStart(directory)?.type === 'restored')
    throw new CodedError('restored', 'start the member: a restore may have changed its settings. Start it again');
  // The file of the token may be on the disk that was missing.
  const data = machine && memberData(options, machine.root);
  let hasFailed = false;
  let pause: Pause | undefined;
  const record = (peerUrl: string): void => {
    try {
      if (!existsSync(memberRecordFile(directory))) return;
      const [last, atMs] = [readLastRun(directory), time.now()];
      const age = Math.max(last.age ?? 0, (data && readDataRecord('server', data.root)?.age) ?? 0) + 1;
      // Only the machine's own server comes here each minute.
      pause = data && last.atMs && atMs - last.atMs > pauseMs ? { fromMs: last.atMs, untilMs: atMs } : last.pause;
      // The directory comes first, so that it is never older than the record after a power cut.
      writeLastRun(directory, { age, peerUrl, atMs, pause });
      const owner = ownerOf(directory);
      if (data && owner) recordData(data, { ...owner, age });
    } catch (error) {
      const message = 'cannot record this member, so a later start may not notice that its data is missing or old';
      logger.log(hasFailed ? 'debug' : 'warn', message, { error: messageOf(error) });
      hasFailed = true;
    }
  };
  return {
    record,
    pause: () => pause,
    refuse(error) {
      if (data && ['copied', 'member-removed', 'wrong-cluster'].some((code) => hasCode(error, code)))
        recordRefusal(data, error);
      throw error;
    },
    async keep(peerUrl, signal) {
      while (data && !signal.aborted) {
        await sleep(time, everyMs, signal);
        record(peerUrl);
      }
    },
    async refuseCopy({ id, name, peers, usesEtcd }, secrets, peerUrl) {
      const former = readLastRun(directory).peerUrl ?? peers.find((peer) => peer.id === id)?.url ?? peerUrl;
      if (usesEtcd || former === peerUrl) return;
      if (!(await isPeerListening(peerCaBundle(secrets), BigInt(id), former, askMs))) return;
      const refusal = `the member ${name} already runs at ${former}, so ${directory} is a copy of its data. To move the member here, stop it there for good. To add this machine as another server, give it another host name, delete ${directory} and the data of its agent, and run the first line of a new ./trireme token here.`;
      throw new CodedError('copied', refusal);
    },
  };
}

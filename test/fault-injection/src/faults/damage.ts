import { closeSync, globSync, openSync, readFileSync, readSync, rmSync, statSync, writeSync } from 'node:fs';
import { basename, join } from 'node:path';
import { eventually } from '@trireme/programs';
import { everything } from '../load/watcher.ts';
import { chance } from '../runner/chance.ts';
import type { Member } from '../runner/cluster.ts';
import { within } from '../runner/deadline.ts';
import { type Fault, majorityPauseMs, pickOne, type Stage } from './fault.ts';
import { replace } from './membership.ts';

interface Place {
  readonly file: string;
  readonly offset: number;
}

/** Inverts a byte. */
function flip({ file, offset }: Place): void {
  const handle = openSync(file, 'r+');
  const byte = new Uint8Array(1);
  readSync(handle, byte, 0, 1, offset);
  writeSync(handle, new Uint8Array([(byte[0] as number) ^ 0x55]), 0, 1, offset);
  closeSync(handle);
}

const filesOf = ({ site }: Member, pattern: string): readonly string[] =>
  globSync(pattern, { cwd: join(site.mount, 'data') }).map((name) => join(site.mount, 'data', name));

/** A byte some records before the end of a log segment, which cannot be a torn write. The state replaces older records. */
function placeInLog(member: Member): Place | undefined {
  const segments = filesOf(member, 'member/log/**/*').filter(
    (file) => statSync(file).isFile() && basename(file) !== 'spare' && statSync(file).size > 1 << 20,
  );
  const file = segments.sort().at(-1);
  if (!file) return undefined;
  const written = readFileSync(file).findLastIndex((byte) => byte !== 0);
  return written < 4_096
    ? undefined
    : { file, offset: written - Math.floor(1_500 + Math.min(written / 2, 4_000) * chance()) };
}

/** A state of this size contains a whole checkpoint. Newer writes are also in the log and read from there. */
const checkpointBytes = 20 << 20;

/** A byte in a block of the oldest table of the key space, before its index. */
function placeInTable(member: Member): Place | undefined {
  const tables = filesOf(member, 'member/state/**/*.ldb').map((file) => ({ file, size: statSync(file).size }));
  const [oldest] = tables.sort((a, b) => (a.file < b.file ? -1 : 1)).filter(({ size }) => size > 1 << 20);
  if (!oldest || tables.reduce((sum, { size }) => sum + size, 0) < checkpointBytes) return undefined;
  return { file: oldest.file, offset: Math.floor(oldest.size * (0.1 + 0.6 * chance())) };
}

/**
 * Damages a file of a stopped member, which must then repair itself from its peers. If it cannot tell what is left, it
 * may name the unreadable file and stay out of service until it is replaced.
 */
async function damage(stage: Stage, member: Member, find: (member: Member) => Place | undefined): Promise<void> {
  const { cluster, say, reportProblem } = stage;
  const { process } = member;
  await eventually(`${member.name} has written such a file`, async () => find(member));
  await process.stop('SIGKILL');
  const place = find(member);
  if (!place) return reportProblem(`${member.name} has no such file to damage`);
  // Reset the count of repairs: each damage stands for another disk, and one disk is repaired only a few
  // times.
  for (const file of filesOf(member, 'member/log/repairs')) rmSync(file);
  flip(place);
  say(`inverted a byte of ${place.file} at ${place.offset}`);
  process.start();
  await eventually(`${member.name} serves, or says why not`, async () => {
    if (!process.running) return true;
    return (await cluster.statusOf(member)).leaderId === 0n ? undefined : true;
  });
  if (process.running) {
    // Read everything, so that the member finds the damage.
    const read = within(20_000, (signal) => member.kv.range({ ...everything, serializable: true }, { signal }));
    await read.catch((error: unknown) => say(`${member.name} answers ${String(error)}`));
    if (isOutOfService(member)) {
      await eventually(`${member.name} repairs itself`, async () => isRepaired(member) || undefined);
      say(`${member.name} has repaired itself`);
      await within(20_000, (signal) => member.kv.range(everything, { signal }));
      await stage.checkHistory(member, 1_000);
      return;
    }
    await stage.checkHistory(member, 1_000);
  }
  if (process.running && /fetched from the other members/.test(process.output())) {
    await eventually(`the log of ${member.name} is whole again`, async () => isWhole(member) || undefined);
    say(`${member.name} has repaired its log`);
    return;
  }
  const remarks = remarksOf(member);
  say(
    `${member.name} ${process.running ? 'runs' : `ended with ${process.ended}`}; it says: ${remarks || 'nothing of it'}`,
  );
  if (process.running && !/damaged/.test(remarks)) return;
  if (!process.running && !remarks.includes(basename(place.file)))
    reportProblem(`${member.name} ended and did not name ${place.file}`);
  await replace(stage, member);
}

const isOutOfService = ({ process }: Member): boolean =>
  /out of service until repaired|serves nobody until it is repaired/.test(process.output());
const isWhole = ({ process }: Member): boolean => /the log is repaired|the log is whole again/.test(process.output());
const isRepaired = ({ process }: Member): boolean => /back in service|this member serves again/.test(process.output());

/** Warnings and errors in a member's log. */
function remarksOf({ process }: Member): string {
  const lines = process.output().split('\n');
  return [...new Set(lines.filter((line) => /WARN|ERROR|^trireme:/.test(line)))].join('\n');
}

const damaging = (
  about: string,
  find: (member: Member) => Place | undefined,
  more?: Pick<Fault, 'bulkClients' | 'mayAnswer'>,
): Fault => ({
  about,
  longestPauseMs: majorityPauseMs,
  ...more,
  run: async (stage) => damage(stage, pickOne(await stage.cluster.followers()), find),
});

export const damagedLog = damaging("a byte near the end of a stopped follower's log is turned around", placeInLog);
export const damagedTable = damaging("a byte in a stopped follower's key space is turned around", placeInTable, {
  // LevelDB writes tables only after enough data.
  bulkClients: 4,
  mayAnswer: ['corrupt'],
});

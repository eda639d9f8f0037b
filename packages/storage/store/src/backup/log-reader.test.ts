import type { Disk } from '@trireme/ports';
import { silentLogger } from '@trireme/ports';
import { createMemoryDisk, createVirtualTime } from '@trireme/testkit';
import { expect, it } from 'vitest';
import { openLog, type WriteAheadLog } from '../log/index.ts';
import { encodeRequests } from '../member/replica/index.ts';
import type { Entry } from '../raft/index.ts';
import { createLogReader } from './log-reader.ts';

type Batch = Parameters<WriteAheadLog['append']>[0];

/** The request's sequence is also the revision that it compacts. */
function entry(index: number, sequence: number, term = 1): Entry {
  const command = { type: 'compact', revision: sequence } as const;
  const data = encodeRequests([{ origin: 1, incarnation: 1, sequence, floor: 0, command }]);
  return { index, term, kind: 'normal', data };
}

const batch = (commit: number, ...entries: Entry[]): Batch => ({ hardState: { term: 2, vote: 1, commit }, entries });
const afterSnapshot = (index: number, rest: Batch): Batch => ({ ...rest, mark: { index, term: 1 } });
const removal: Entry = {
  ...{ index: 2, term: 1, kind: 'config', data: new Uint8Array(0) },
  change: { transition: 'auto', changes: [{ type: 'remove', id: 1 }] },
};

async function diskWith(batches: readonly Batch[]): Promise<Disk> {
  const disk = createMemoryDisk().attach();
  const deps = { disk, time: createVirtualTime(), logger: silentLogger };
  const { log } = await openLog(deps, { segmentBytes: 16 << 10 });
  for (const each of batches) await log.append(each);
  await log.close();
  return disk;
}

async function sequencesIn(logs: readonly (readonly Batch[])[]): Promise<readonly unknown[]> {
  const reader = createLogReader();
  for (const batches of logs) await reader.read(await diskWith(batches));
  return reader.commands().map((command) => (command.type === 'compact' ? command.revision : command));
}

it.each<[string, Batch[][], number[]]>([
  ['an entry that is not committed', [[batch(1, entry(1, 1), entry(2, 2))]], [1]],
  ['an overwritten entry', [[batch(1, entry(1, 1), entry(2, 2)), batch(2, entry(2, 3, 2))]], [1, 3]],
  ['a repeated request', [[batch(3, entry(1, 1), entry(2, 2), entry(3, 1))]], [1, 2]],
  ['a request of a removed member', [[batch(3, entry(1, 1), removal, entry(3, 2))]], [1]],
  [
    'an entry that a snapshot replaced',
    [[batch(0, entry(1, 9)), afterSnapshot(1, batch(2, entry(2, 2)))], [batch(1, entry(1, 1))]],
    [1, 2],
  ],
])('leaves out %s', async (_, logs, expected) => {
  expect(await sequencesIn(logs)).toEqual(expected);
});

it.each<[string, Batch[][]]>([
  ['logs-differ', [[batch(1, entry(1, 1))], [batch(1, entry(1, 2))]]],
  ['log-incomplete', [[afterSnapshot(1, batch(2, entry(2, 2)))]]],
])('throws %s', async (code, logs) => {
  await expect(sequencesIn(logs)).rejects.toMatchObject({ code });
});

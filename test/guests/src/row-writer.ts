import { deepEqual } from 'node:assert/strict';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '@trireme/programs';
import { databasePort } from './database.ts';
import { limitMs } from './guest.ts';

/** A client outside the guests that inserts rows into the database, and remembers those that were acknowledged. */
export interface RowWriter {
  start(): void;
  /** Resolves after the last answer. */
  stop(): Promise<void>;
  /** Waits until a row is acknowledged that was sent after this call. */
  untilNextRow(): Promise<void>;
  count(): number;
  /** Waits for further acknowledged rows, and then checks that the database has all acknowledged ones. `gone`: the address of a former node. */
  expectNoLostRow(gone?: string): Promise<string>;
}

/** It uses the Service at all addresses at once, with `pauseMs` between two rows of one address. */
export function createRowWriter(addresses: readonly string[], pauseMs = 3000): RowWriter {
  const acknowledged: number[] = [];
  let round = 0;
  let isWriting = false;
  let writing: Promise<unknown> = Promise.resolve();
  const addressFor = (id: number): string => addresses[id % addresses.length] ?? '';
  const write = async (position: number): Promise<void> => {
    while (isWriting) {
      const id = round++ * addresses.length + position;
      // Only with `extra` does a commit survive a power cut.
      const sql = `pragma synchronous = extra; insert into rows values (${id}); select 'stored';`;
      if ((await ask(addressFor(id), sql).catch(() => '')) === 'stored\n') acknowledged.push(id);
      await sleep(pauseMs);
    }
  };
  return {
    start() {
      isWriting = true;
      writing = Promise.all(addresses.map((_, position) => write(position)));
    },
    async stop() {
      isWriting = false;
      await writing;
    },
    async untilNextRow() {
      const firstId = round * addresses.length;
      await eventually(
        'the database acknowledges a row',
        async () => acknowledged.find((id) => id >= firstId),
        limitMs,
      );
    },
    count: () => acknowledged.length,
    async expectNoLostRow(gone) {
      const used = addresses.filter((address) => address !== gone);
      const former = acknowledged.length;
      const usedAll = async () => new Set(acknowledged.slice(former).map(addressFor)).size === used.length || undefined;
      await eventually('the database acknowledges rows through each node', usedAll, limitMs);
      const expected = [...acknowledged];
      const read = async () => {
        const answer = await ask(used[0] ?? '', "select id from rows; pragma integrity_check; select 'end';");
        return answer.endsWith('end\n') ? new Set(answer.split('\n')) : undefined;
      };
      const lines = await eventually('the database lists its rows', read, limitMs);
      const lost = expected.filter((id) => !lines.has(String(id)));
      deepEqual({ lost, isIntact: lines.has('ok') }, { lost: [], isIntact: true });
      return `${expected.length} acknowledged rows, none lost`;
    },
  };
}

/** After an error in `sql`, the database runs no further statement. */
function ask(host: string, sql: string): Promise<string> {
  const socket = connect({ host, port: databasePort, signal: AbortSignal.timeout(15_000) });
  // The Service can still lead to a dead machine.
  socket.setTimeout(1500, () => socket.connecting && socket.destroy(new Error('no connection')));
  return text(socket.end(`.timeout 10000\n${sql}\n`));
}

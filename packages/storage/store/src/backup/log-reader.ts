import { CodedError, compareBytes } from '@trireme/base';
import type { Disk } from '@trireme/ports';
import { readCommittedEntries } from '../log/index.ts';
import { createSessions, decodeRequests, plainCommand } from '../member/replica/index.ts';
import type { Command } from '../mvcc/index.ts';
import type { Entry } from '../raft/index.ts';

/** A transaction, a grant or revocation of a lease, or a compaction. */
export type LoggedCommand = Exclude<Command, { readonly type: 'mark' }>;

/** Joins the logs of a cluster's members into one sequence of commands, for checkers that replay it on a model. */
export interface LogReader {
  /** Adds the committed entries of a member, which may run. Throws `logs-differ` if one differs from an earlier copy. */
  read(disk: Disk): Promise<void>;
  /**
   * The commands in the order of the log, each once, including those that failed when they were applied. Throws
   * `log-incomplete` unless the logs reach back to the creation of the cluster.
   */
  commands(): readonly LoggedCommand[];
}

/** Reads only logs and no stored state, so the result does not depend on how members apply commands. */
export function createLogReader(): LogReader {
  const entries = new Map<number, Entry>();
  return {
    async read(disk) {
      for (const entry of await readCommittedEntries(disk)) {
        const known = entries.get(entry.index) ?? entry;
        if (known.term !== entry.term || compareBytes(known.data, entry.data) !== 0)
          throw new CodedError('logs-differ', `read logs: two members committed different entries at ${entry.index}.`);
        // A copy, so that the segment's buffer is freed.
        if (known === entry) entries.set(entry.index, { ...entry, data: new Uint8Array(entry.data) });
      }
    },
    commands() {
      const sessions = createSessions([]);
      const removed = new Set<number>();
      const commands: LoggedCommand[] = [];
      for (let index = 1; index <= entries.size; index++) {
        const entry = entries.get(index);
        if (!entry)
          throw new CodedError('log-incomplete', `read logs: no log has entry ${index}. Read the logs more often.`);
        if (entry.kind === 'config') {
          for (const { type, id } of entry.change.changes) if (type === 'remove') removed.add(id);
          continue;
        }
        for (const request of entry.data.length > 0 ? decodeRequests(entry.data) : []) {
          if (removed.has(request.origin) || !sessions.add(request)) continue;
          const command = plainCommand(request.command);
          if (command.type === 'txn' || command.type === 'lease-grant' || command.type === 'compact')
            commands.push(command);
          if (command.type === 'lease-revoke' && (command.expiredInTerm ?? entry.term) === entry.term)
            commands.push(command);
        }
      }
      return commands;
    },
  };
}

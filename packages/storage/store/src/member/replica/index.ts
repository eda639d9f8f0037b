/**
 * The replicated state machine: key space, members, alarms and sessions, changed by applying log entries.
 *
 * @example
 * const replica = createReplica(meta, createKeySpace());
 * for (const entry of committed) replica.apply(entry);
 */
export {
  type AlarmCommand,
  type LogCommand,
  type PlainCommand,
  plainCommand,
  smallCommandBytes,
} from './log-command.ts';
export { createMemberRegistry, encodeAddresses, type MemberAddress, type MemberRegistry } from './member-registry.ts';
export { createReplica, type Replica, type ReplicaMeta } from './replica.ts';
export { decodeRequests, encodeRequests, type Request } from './request-codec.ts';
export { createSessions } from './sessions.ts';
export { alarmError, takesSpace } from './space-alarm.ts';
export { isReadOnly, txnBytes } from './txn-shape.ts';

import type { StoreAlarm } from '@trireme/ports';
import { type Header, KvError, type Logger, type Revision } from '@trireme/ports';
import { type AuthMeta, packAuth } from '../../auth/index.ts';
import { type CommandOutcome, DamagedValueError, type KeySpace } from '../../mvcc/index.ts';
import { type Configuration, type Entry, membersOf, type Raft } from '../../raft/index.ts';
import { createSignal } from '../runtime/index.ts';
import { type AccessControl, createAccessControl } from './access-control.ts';
import type { AlarmCommand } from './log-command.ts';
import { type PlainCommand, plainCommand, type RaisedAlarm } from './log-command.ts';
import { createMemberRegistry, type MemberRegistry, type MemberRegistryMeta } from './member-registry.ts';
import { decodeRequests, type Request } from './request-codec.ts';
import { createSessions, type SessionMeta } from './sessions.ts';
import { alarmError, takesSpace } from './space-alarm.ts';

/** The cluster's alarms: a part of the replicated state, changed by applied entries alone. */
interface Alarms {
  all(): readonly RaisedAlarm[];
  /** Finds an alarm of this type for the member, or for any member if none is given. */
  find(type: StoreAlarm['type'], memberId?: bigint): RaisedAlarm | undefined;
  apply(command: AlarmCommand): void;
  /** Drops the alarms of a removed member. */
  forget(memberId: bigint): void;
}

/** The replicated state beside the key space. */
export interface ReplicaMeta extends MemberRegistryMeta {
  readonly clusterId: bigint;
  readonly index: number;
  readonly term: number;
  readonly config: Configuration;
  readonly alarms?: readonly RaisedAlarm[] | undefined;
  /** Absent if users and roles were never changed. */
  readonly auth?: AuthMeta | undefined;
  readonly sessions: readonly SessionMeta[];
}

/** `repeated`: the request had been applied before. */
export type RequestOutcome = CommandOutcome | 'repeated';

/** The member that a replica answers for. A replica without one answers no requests and never halts: it throws. */
export interface ReplicaOwner {
  readonly id: number;
  readonly incarnation: number;
  readonly raft: Pick<Raft, 'status'>;
  readonly logger: Logger;
}

/**
 * The replicated state, changed by applying the log. It depends on the entries alone, so members that have applied the same
 * entries are equal.
 */
class ReplicatedState {
  space: KeySpace;
  index: number;
  term: number;
  /** Bytes of all entries applied since the start. */
  appliedBytes = 0;
  registry: MemberRegistry;
  alarms: Alarms;
  accessControl: AccessControl;
  /**
   * Applying an entry needed a value that is damaged here. The replica applies no more entries, and must not be stored or
   * served, until another member's state replaces it.
   */
  isHalted: boolean;
  /** A request of this member, in this incarnation, was applied. */
  readonly answered = createSignal<[request: Request, outcome: RequestOutcome]>();
  readonly changed = createSignal<[revision: Revision]>();
  /** A command other than a transaction took effect. */
  readonly commanded = createSignal<[command: PlainCommand]>();
  /** From the disk or from another member's state, not from the options: a restored cluster has a new id. */
  #clusterId: bigint;
  readonly #memberId: bigint;
  readonly #owner: ReplicaOwner | undefined;
  #sessions: ReturnType<typeof createSessions>;

  constructor(meta: ReplicaMeta, space: KeySpace, owner: ReplicaOwner | undefined, isLost: boolean) {
    this.space = space;
    this.index = meta.index;
    this.term = meta.term;
    this.registry = createMemberRegistry(meta);
    this.alarms = createAlarms(meta.alarms);
    this.accessControl = createAccessControl(meta.auth);
    this.isHalted = isLost;
    this.#sessions = createSessions(meta.sessions);
    this.#clusterId = meta.clusterId;
    this.#memberId = BigInt(owner?.id ?? 0);
    this.#owner = owner;
  }

  /** The response header as of now. */
  header(): Header {
    const raftTerm = this.#owner?.raft.status().term ?? this.term;
    return { clusterId: this.#clusterId, memberId: this.#memberId, revision: this.space.revision, raftTerm };
  }

  apply(entry: Entry): void {
    if (this.isHalted) return;
    const { index, term } = this;
    this.appliedBytes += entry.data.length;
    this.index = entry.index;
    this.term = entry.term;
    try {
      if (entry.kind === 'config') this.#applyConfig(entry);
      else if (entry.data.length > 0) this.#applyRequests(entry);
    } catch (error) {
      this.#halt(error);
      this.index = index;
      this.term = term;
    }
  }

  /** `config`: the configuration as of the same index. */
  meta(config: Configuration): ReplicaMeta {
    return {
      clusterId: this.#clusterId,
      index: this.index,
      term: this.term,
      config,
      ...this.registry.meta(),
      alarms: this.alarms.all(),
      auth: packAuth(this.accessControl.state),
      sessions: this.#sessions.meta(),
    };
  }

  /** Takes over another member's state. */
  replace(meta: ReplicaMeta, space: KeySpace): void {
    this.#clusterId = meta.clusterId;
    this.space = space;
    this.index = meta.index;
    this.term = meta.term;
    this.registry = createMemberRegistry(meta);
    this.alarms = createAlarms(meta.alarms);
    this.accessControl = createAccessControl(meta.auth);
    this.#sessions = createSessions(meta.sessions);
    this.isHalted = false;
  }

  #isOwn({ origin, incarnation }: Request): boolean {
    return origin === this.#owner?.id && incarnation === this.#owner.incarnation;
  }

  #applyConfig(entry: Entry & { readonly kind: 'config' }): void {
    this.registry.apply(entry.change, entry.data);
    for (const { type, id } of entry.change.changes) {
      if (type !== 'remove') continue;
      this.#sessions.forget(id);
      this.alarms.forget(BigInt(id));
    }
  }

  #applyRequests(entry: Entry): void {
    for (const request of decodeRequests(entry.data)) {
      const outcome = this.#applyRequest(request, entry.term);
      if (this.#isOwn(request)) this.answered.emit(request, outcome);
    }
  }

  #applyRequest(request: Request, entryTerm: number): RequestOutcome {
    // The session of a removed member is gone, so a repeated request of that member would look new.
    if (!this.registry.members.has(request.origin) || !this.#sessions.add(request)) return 'repeated';
    const command = plainCommand(request.command);
    // An expiry proposed by a former leader. The present leader has restarted the lease's full time.
    if (command.type === 'lease-revoke' && command.expiredInTerm !== undefined && command.expiredInTerm !== entryTerm)
      return { error: new KvError('unavailable', 'Leadership changed before the lease was revoked.') };
    const outcome = this.#run(request, command);
    if (outcome.change !== undefined) this.changed.emit(outcome.change);
    if (command.type !== 'txn' && !outcome.error) this.commanded.emit(command);
    return outcome;
  }

  #run(request: Request, command: PlainCommand): CommandOutcome {
    const { alarms, accessControl, space } = this;
    if (command.type === 'alarm') {
      alarms.apply(command);
      return {};
    }
    if (command.type === 'auth' || command.type === 'create-token') return accessControl.apply(command);
    if (alarms.find('no-space') && takesSpace(command)) return { error: alarmError() };
    const error = request.command.type === 'as' ? accessControl.refusalOf(request.command, space.leases) : undefined;
    return error ? { error } : space.apply(command, this.#isOwn(request) ? this.header() : undefined);
  }

  /** A damaged value halts the replica if other members can repair it. */
  #halt(error: unknown): void {
    const owner = this.#owner;
    const canRepair = owner && membersOf(owner.raft.status().config).length > 1;
    if (!(error instanceof DamagedValueError && canRepair)) throw error;
    this.isHalted = true;
    owner.logger.log('error', 'stopped applying the log: an entry needs a damaged value; waiting for repair');
  }
}

export type Replica = Readonly<ReplicatedState>;

/** `isLost`: `from` does not belong to `meta`; the state must come from another member. */
export function createReplica(meta: ReplicaMeta, from: KeySpace, owner?: ReplicaOwner, isLost = false): Replica {
  return new ReplicatedState(meta, from, owner, isLost);
}

function createAlarms(from: readonly RaisedAlarm[] = []): Alarms {
  const nameOf = ({ memberId, type }: StoreAlarm): string => `${memberId}/${type}`;
  const raised = new Map(from.map((alarm) => [nameOf(alarm), alarm]));
  return {
    all: () => [...raised.values()],
    find(type, memberId) {
      for (const alarm of raised.values())
        if (alarm.type === type && (memberId === undefined || alarm.memberId === memberId)) return alarm;
      return undefined;
    },
    apply(command) {
      const name = nameOf(command.alarm);
      if (command.action === 'disarm') raised.delete(name);
      // Only a repairable alarm may replace an existing one.
      else if (command.alarm.isRepairable || !raised.has(name)) raised.set(name, command.alarm);
    },
    forget(memberId) {
      for (const [name, alarm] of raised) if (alarm.memberId === memberId) raised.delete(name);
    },
  };
}

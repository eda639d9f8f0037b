import type { Metrics, Reading } from '@trireme/base/metrics';
import type { MemberPorts } from '@trireme/member';
import type { FindingTransport } from '@trireme/membership/host';
import type { Member } from '@trireme/store';
import type { Identity } from '../identify.ts';

/** Where a server keeps the cluster's data: in its own member of the store, or in an existing etcd. */
export interface ServerStore {
  /** Identifies this server among the members. */
  readonly peerUrl: string;
  open(identity: Identity): Promise<OpenStore>;
}

export interface OpenStore {
  readonly ports: MemberPorts['store'];
  /** Finds members whose address has changed. Absent on an etcd, whose servers do not call each other. */
  readonly peers?: Pick<FindingTransport, 'copiesOf' | 'suggest' | 'seenAt'> | undefined;
  /** Under etcd's names. */
  readonly metrics: Metrics;
  /** Call it once the member has started. */
  observe(member: Member): void;
  /** Adds the store's own facts to a scrape. `members`: whether this member reaches each member. */
  measure(gauge: AddGauge, member: Member, members: readonly Reading[]): Promise<void>;
  close(): Promise<void>;
}

/** Adds a family of gauges, with `trireme_` before its name. It is left out if its value was not measured. */
export type AddGauge = (name: string, help: string, value: number | boolean | undefined | readonly Reading[]) => void;

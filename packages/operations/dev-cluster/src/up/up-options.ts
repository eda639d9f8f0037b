import type { ContainerOptions } from '@trireme/agent';
import type { Egress } from '@trireme/membership';
import type {
  AccessOptions,
  AdmissionOptions,
  AuditOptions,
  BackupOptions,
  ControlLoopOptions,
  EncryptionFlags,
} from '@trireme/server';

/** Absent options for access, admission and the audit log: the cluster's own settings. */
export interface UpOptions
  extends AccessOptions,
    AdmissionOptions,
    AuditOptions,
    BackupOptions,
    ControlLoopOptions,
    ContainerOptions,
    EncryptionFlags {
  readonly name: string;
  /** Absent: the cluster's own number. A new cluster gets 3 members and 2 nodes. */
  readonly members?: number;
  readonly nodes?: number;
  readonly runtime?: 'containerd' | 'simulated';
  readonly port?: number;
  /** Absent: the cluster's own range. For a new cluster: a free one. */
  readonly podCidr?: string;
  readonly serviceCidr?: string;
  /** In milliseconds. Absent: the cluster's own setting. */
  readonly historyRetention?: number;
  /** In milliseconds. */
  readonly historyMaxAge?: number;
  /** In bytes. */
  readonly historyMaxSize?: number;
  /** Absent: the cluster's own setting. For a new cluster: the stable versions of the built-in API. */
  readonly runtimeConfig?: string;
  /** Absent: the cluster's own setting. For a new cluster it is 'on'. */
  readonly egress?: Egress;
  readonly install: boolean;
  readonly timeout: number;
}

import type { Egress } from '@trireme/membership';
import type { TokenSource } from '@trireme/membership/node';
import type { AccessOptions } from './access/access-options.ts';
import type { AuditOptions } from './audit/audit-options.ts';
import type { BackupOptions } from './backup/backup-options.ts';
import type { ControlLoopOptions } from './controllers/control-loop-options.ts';
import type { FlowControlFlags } from './flow-control.ts';
import type { EncryptionFlags } from './member/encryption-file.ts';
import type { HistoryFlags } from './member/history-files.ts';
import type { AdmissionOptions } from './member/read-admission-control.ts';

/** As kube-apiserver's flags. */
export interface EtcdOptions {
  /** URLs. Absent: the server runs a member of Trireme's own store. */
  readonly etcdServers?: readonly string[];
  readonly etcdCafile?: string;
  readonly etcdCertfile?: string;
  readonly etcdKeyfile?: string;
  /** Begins with a slash, and does not end with one. */
  readonly etcdPrefix?: string;
}

export interface ServerOptions
  extends AccessOptions,
    AdmissionOptions,
    AuditOptions,
    BackupOptions,
    CloudProviderOptions,
    ControlLoopOptions,
    EncryptionFlags,
    EtcdOptions,
    FlowControlFlags,
    HistoryFlags,
    TokenSource {
  readonly dataDir: string;
  readonly name?: string;
  readonly clusterName: string;
  readonly listen: readonly string[];
  readonly sharedListen: readonly string[];
  readonly peerListen: string;
  readonly etcdListen?: string;
  readonly advertiseAddress?: string;
  readonly tlsSan: readonly string[];
  /** An IP address, or 'off'. Absent: that of the cluster. */
  readonly virtualAddress?: string;
  readonly join: readonly string[];
  /** In milliseconds; 0 or absent: compacted history is not kept for backups. */
  readonly historyRetention?: number;
  /** As of kube-apiserver. Absent: the stable versions of the built-in API. */
  readonly runtimeConfig?: string;
  readonly podCidr: string;
  readonly serviceCidr: string;
  readonly clusterDomain: string;
  /** For a new cluster. Absent: on. */
  readonly egress?: Egress;
  readonly logLevel: 'debug' | 'info' | 'warn' | 'error';
  readonly joinTimeout: number;
  /** Flags without their dashes, or 'all'. */
  readonly changeSetting?: readonly string[];
  /** The names of the options that have their default because nobody gave a value. */
  readonly defaulted?: readonly string[];
  /** Absent: no manifests are applied. */
  readonly manifestsDir?: string | undefined;
}

export interface CloudProviderOptions {
  /** 'external', or the absolute path of a module. */
  readonly cloudProvider?: string;
}

/** The name of the command that a worker thread of `server` runs. */
export const checkObjectsCommand = 'check-objects';

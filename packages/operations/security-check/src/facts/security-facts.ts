import type { Pod } from '@trireme/schema/types/core/v1';
import type { NetworkPolicy } from '@trireme/schema/types/networking/v1';
import type { ClusterRole, ClusterRoleBinding, Role, RoleBinding } from '@trireme/schema/types/rbac/v1';

/** What the rules judge: observations of a running cluster. Undefined: it could not be observed. */
export interface SecurityFacts {
  /** Undefined on a machine that has only a kubeconfig. */
  readonly files: readonly FileFact[] | undefined;
  /** The users that may own the files: root, and the user of a cluster that runs without root. */
  readonly owners: readonly number[];
  readonly members: readonly MemberFacts[];
  readonly nodes: readonly NodeFacts[];
  /** The number of stored Secrets by provider: 'kms', 'aescbc', or 'identity' for plain text. */
  readonly storedSecrets: Readonly<Record<string, number>> | undefined;
  /** For each namespace with pods, whether admission refuses a pod that breaks the baseline standard. */
  readonly podSecurity: readonly { readonly namespace: string; readonly isEnforced: boolean | undefined }[];
  /** Rights that the API server confirmed. */
  readonly rights: Rights;
  readonly objects: ClusterObjects;
}

export type FileRole =
  | 'administrator'
  | 'certificate'
  | 'cni'
  | 'controllers'
  | 'key'
  | 'node credential'
  | 'pki'
  | 'scheduler'
  | 'service'
  | 'store';

export interface FileFact {
  readonly role: FileRole;
  readonly path: string;
  /** Permission bits. */
  readonly mode: number;
  readonly uid: number;
}

/** The status of a request; 'closed' if the server ends the connection. */
export type Status = number | 'closed';

/** How a port answers a TLS client without credentials. */
export interface PortFacts {
  readonly isTls: boolean;
  /** The certificate of the port should have been renewed. */
  readonly isOverdue: boolean;
  /** The weak suite that it accepts; 'none' if it refuses all of them. */
  readonly weakSuite: string;
  readonly anonymous: Status;
}

export interface MemberFacts {
  readonly name: string;
  /** The check runs outside the cluster, where a missing answer says nothing about it. */
  readonly isRemote?: boolean;
  /** The settings at /flagz. */
  readonly flags: Readonly<Record<string, string>> | undefined;
  readonly api: PortFacts | undefined;
  /** 'unknown': this machine does not show the address. */
  readonly etcd: PortFacts | 'not served' | 'unknown' | undefined;
  readonly peer: PortFacts | 'unknown' | undefined;
  /** Members have certificates of another CA than the API server. */
  readonly hasPeerCa: boolean | undefined;
  /** The published keys for service account tokens differ from those of the CA and the serving certificate. */
  readonly hasTokenKey: boolean | undefined;
  /** The status of /api for a certificate of another CA. */
  readonly foreignClient: Status | undefined;
  /** The status of /debug/pprof/ for an administrator. */
  readonly profiling: number | undefined;
  /** Whether the requests of this check are in the member's audit log. */
  readonly audited: { readonly change: boolean; readonly secretRead: boolean } | undefined;
  /** The provider that encrypts new Secrets: 'identity' for none, 'unknown' if it cannot be read. */
  readonly secretsProvider: string | undefined;
  /** Of the process of scheduler and controllers. */
  readonly loopListeners: readonly Listener[] | undefined;
}

export interface NodeFacts {
  readonly name: string;
  /** The check runs outside the cluster, where a missing answer says nothing about it. */
  readonly isRemote?: boolean;
  readonly isSimulated: boolean;
  /** It runs with `--network-policies off`. */
  readonly leavesPolicies?: boolean;
  /** The KubeletConfiguration at /configz, read through the API server. */
  readonly configuration: KubeletSettings | undefined;
  readonly kubeletPort: number | undefined;
  readonly port: PortFacts | undefined;
  /** A CA that the API server trusts has signed the kubelet's certificate. */
  readonly isVerified: boolean | undefined;
  /** The status of /pods for a certificate of another CA. */
  readonly foreignClient: Status | undefined;
  /** The status of /pods for a user of the cluster without rights to it. */
  readonly withoutRights: Status | 'no certificate' | undefined;
  /** Undefined for a node on another machine. */
  readonly local: LocalNodeFacts | undefined;
}

export interface LocalNodeFacts {
  readonly agentListeners: readonly Listener[] | undefined;
  readonly proxyListeners: readonly Listener[] | undefined;
  readonly hasProxy: boolean;
  /** The kubelet's client certificate should have been renewed. */
  readonly isClientOverdue: boolean;
}

/** The settings that options of the agent change. /configz shows others too, but those are constants. */
export interface KubeletSettings {
  readonly streamingConnectionIdleTimeout?: string;
  readonly podPidsLimit?: number;
  readonly seccompDefault?: boolean;
}

/** An address on which a process accepts connections. */
export interface Listener {
  readonly address: string;
  readonly port: number;
}

export interface Rights {
  /** A user without roles may read Secrets. */
  readonly strangersReadSecrets: boolean;
  readonly strangersCreatePods: boolean;
  /** The rights of one node. Undefined without nodes. */
  readonly node: { readonly readsItself: boolean; readonly readsOtherSecrets: boolean } | undefined;
  /** The scheduler may list pods, which a role allows. */
  readonly rolesApply: boolean;
}

export interface ClusterObjects {
  readonly clusterRoles: readonly ClusterRole[];
  readonly clusterRoleBindings: readonly ClusterRoleBinding[];
  readonly roles: readonly Role[];
  readonly roleBindings: readonly RoleBinding[];
  readonly pods: readonly Pod[];
  readonly networkPolicies: readonly NetworkPolicy[];
}

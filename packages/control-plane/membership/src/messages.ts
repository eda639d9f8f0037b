import type { CloudNode } from '@trireme/rules/nodes';
import type { Taint } from '@trireme/schema/types/core/v1';
import type { ClusterSecrets } from './secrets/cluster-secrets.ts';
import type { JoinRole } from './tokens/token.ts';

/** Whether pods, cluster DNS and image pulls may reach addresses outside the cluster. Absent in records of older clusters: 'on'. */
export type Egress = 'on' | 'off';

/** Environment variables that all processes of a node inherit. */
export const egressVariable = 'TRIREME_EGRESS';
/** The HTTP proxy through which a node's containerd pulls images. */
export const pullProxyVariable = 'TRIREME_PULL_PROXY';
/** For a server whose nodes are in containers: a JSON file with a port of the loopback for each node's kubelet. */
export const kubeletPortsVariable = 'TRIREME_KUBELET_PORTS';
/** Set for a node whose pull proxy also leads to the loopback of its machine. */
export const machineLoopbackVariable = 'TRIREME_MACHINE_LOOPBACK';
/** 'host:port' of the DNS server that a node's DNS asks first. */
export const dnsUpstreamVariable = 'TRIREME_DNS_UPSTREAM';

/** Network settings that all members and nodes of a cluster share. A joining machine gets them in the answer. */
export interface ClusterNetwork {
  /** One range, or one of each IP family with a comma between them. The first is the primary. */
  readonly podCidr: string;
  /** As `podCidr`. */
  readonly serviceCidr: string;
  readonly dnsAddress: string;
  readonly clusterDomain: string;
  /** Absent: on. The option --egress of an agent overrides it. */
  readonly egress?: Egress;
  /** An address that is always on a machine with a healthy member. */
  readonly virtualAddress?: string;
}

/** Body of POST /trireme/v1/join/agent. Private keys stay on the node, which sends signing requests. */
export interface AgentJoinRequest {
  readonly nodeName: string;
  readonly addresses: readonly string[];
  /** Signing requests: PKCS #10, PEM. The first one's key becomes the owner of the node's name, and the machine keeps it. */
  readonly kubeletClient: string;
  readonly kubeletServing: string;
  readonly proxyClient: string;
  /** PEM. The kubelet's client certificate from an earlier join, even if it has expired. */
  readonly certificate?: string;
  /** The range of the node's pods, or one of each IP family, if the node chooses them. */
  readonly podCidr?: string;
  readonly cloud?: CloudNode | undefined;
  /** For a new Node. */
  readonly taints?: readonly Taint[] | undefined;
}

export interface AgentJoinAnswer {
  readonly clusterName: string;
  readonly kubeletClient: string;
  readonly kubeletServing: string;
  readonly proxyClient: string;
  readonly caPem: string;
  readonly network: ClusterNetwork;
  /** URLs of the API at every live member, the member that answers first. */
  readonly endpoints: readonly string[];
  /** Identifies the current CAs. Absent in answers of older members. */
  readonly trustId?: string;
  /** The ranges of pods beside `network.podCidr`; '' if there are none. Absent if the member is older, or does not know them yet. */
  readonly extraPodCidr?: string | undefined;
}

/** POST an AgentJoinRequest with the present client certificate of the node. The answer has new certificates. */
export const renewPath = '/trireme/v1/renew/agent';

/** GET lists the join tokens, POST creates one, and DELETE of /ID below it revokes one. For administrators. */
export const tokensPath = '/trireme/v1/tokens';

export interface CreateTokenRequest {
  readonly role: JoinRole;
  readonly ttlMs: number;
  readonly description?: string;
}

/**
 * GET, with a client certificate of the cluster. Nodes learn here which members came and went, and by a new `trustId` that they
 * need new certificates.
 */
export const endpointsPath = '/trireme/v1/endpoints';

export type EndpointsAnswer = Pick<AgentJoinAnswer, 'endpoints' | 'trustId' | 'extraPodCidr'>;

/** DELETE of /NAME below it removes a node. For administrators. */
export const nodesPath = '/trireme/v1/nodes';

/** GET lists the members, and DELETE of /NAME or /ID below it removes one. For administrators. */
export const membersPath = '/trireme/v1/members';

/** POST answers with a snapshot of the store. It is no GET, so that audit policies that skip reads record it. For administrators. */
export const snapshotPath = '/trireme/v1/snapshot';

/** The routes below it are those of `@trireme/server`. */
export const backupPath = '/trireme/v1/backup';

/** POST of a FindMembersRequest lets a member look for the others at new addresses. For administrators. */
export const addressesPath = '/trireme/v1/addresses';

export interface FindMembersRequest {
  /** IP addresses, in any order. */
  readonly addresses: readonly string[];
}

export interface ListedMember {
  /** Decimal, as ids are 64-bit. */
  readonly id: string;
  readonly name: string;
  readonly peerUrl: string;
  readonly isLearner: boolean;
}

/** GET returns an EncryptionStatus, POST of an EncryptionRequest changes keys or objects. For administrators. */
export const encryptionPath = '/trireme/v1/encryption';

export interface EncryptionRequest {
  /** 'rotate': use a new key. 'rewrite': encrypt all objects as new ones are. */
  readonly action: 'rotate' | 'rewrite';
}

/** GET returns a RotationStatus, POST of a BeginRotationRequest begins a rotation. For administrators. */
export const rotationPath = '/trireme/v1/rotation';

export interface BeginRotationRequest {
  readonly subject: 'authorities' | 'service-account-key';
  /** How long replaced keys stay valid. */
  readonly overlapMs: number;
}

export interface RotationStatus {
  /** When the present CA expires. */
  readonly authorityEndsMs: number;
  readonly rotation?: {
    readonly subject: BeginRotationRequest['subject'];
    readonly phase: 'trust' | 'retire';
    readonly sinceMs: number;
    /** Absent: the next step is due. */
    readonly waitsFor?: string;
  };
  /** The rotation of the key of service accounts, if it runs beside that of the CAs. */
  readonly secondRotation?: RotationStatus['rotation'];
}

/**
 * Body of POST /trireme/v1/join/server. A member signs certificates for the cluster, so the answer holds the cluster's secrets.
 */
export interface ServerJoinRequest {
  /**
   * Decimal, below 2^53. The joining member draws it, so a repeated request is recognized, and a member that lost its data gets a
   * new id.
   */
  readonly memberId: string;
  readonly name: string;
  /** 'https://host:port' at which the other members reach it. */
  readonly peerUrl: string;
  /** The id that this machine had before it lost its data. That member is removed if it has the same name. */
  readonly replaces?: string | undefined;
  /** The server has --etcd-servers. */
  readonly usesEtcd?: true | undefined;
  /** True if the server can read encrypted Secrets. Servers of earlier versions leave it out, and are refused. */
  readonly readsEncryptedSecrets?: boolean;
  /** The newest data format that the server reads. Releases before 0.3 leave it out. */
  readonly format?: string | undefined;
  /** Servers of 0.1 and 0.2 leave it out, and are not compared. */
  readonly settings?: SettingsOffer | undefined;
}

/** Values of settings that all servers must share, by the names of the server's options. */
export type SettingValues = Readonly<Record<string, string | boolean | readonly string[]>>;

/** The shared settings that a server's flags name. */
export interface SettingsOffer {
  readonly given: SettingValues;
  /** The settings in which the cluster shall follow this server. */
  readonly changes: readonly string[];
}

export interface ServerJoinAnswer {
  /** The cluster's settings, for the server to inherit. Members of 0.1 and 0.2 leave them out. */
  readonly settings?: SettingValues | undefined;
  /** Decimal, as ids are 64-bit. */
  readonly memberId: string;
  readonly clusterName: string;
  readonly peers: readonly { readonly id: string; readonly url: string }[];
  readonly secrets: ClusterSecrets;
  readonly network: ClusterNetwork;
}

export const joinPaths = { agent: '/trireme/v1/join/agent', server: '/trireme/v1/join/server' } as const;

/** GET returns the certificates of the cluster's CAs, to everybody. */
export const caPath = '/trireme/v1/ca';

/** GET returns a MemberReport. For administrators. */
export const statusPath = '/trireme/v1/status';

export interface MemberReport {
  readonly ready: boolean;
  /** Decimal, as ids are 64-bit. */
  readonly memberId: string;
  /** '0': no leader is known. */
  readonly leaderId: string;
  readonly term: number;
  readonly revision: number;
  readonly raftIndex: number;
  readonly dataBytes: number;
  /** '0.3.0+1a2b3c4d'. Releases before 0.3 leave out this field and the next two. */
  readonly version?: string;
  /** The oldest release that reads the cluster's data. Absent: all do. */
  readonly format?: string | undefined;
  /** True if that is the newest format of this member. */
  readonly isFinalized?: boolean;
}

/** The request is invalid, so repeating it cannot succeed. */
export class BadRequest extends Error {}

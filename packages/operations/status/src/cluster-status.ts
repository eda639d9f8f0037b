import type { Egress } from '@trireme/membership';
import type { AcmeCertificate } from '@trireme/rules/acme';
import type { PathCounts } from '@trireme/service-proxy';
import type { LocalhostPort, ProcessStatus } from '@trireme/target';
import type { ProblemReport } from '@trireme/why/problems';
import type { ClaimStatus } from './claim-status.ts';
import type { MemberHealth } from './member-health.ts';
import type { ReplicatedStatus } from './replicated-status.ts';

/** What `status -o json` prints. Sizes are bytes, times milliseconds since the epoch. */
export type ClusterStatus = ClusterFacts & Judgement & ObjectsStatus;

/** A broken application is no fault of the cluster, so these fields change neither the verdict nor the exit code. */
export interface ObjectsStatus {
  /** What `why -A -o json` prints. */
  readonly objects?: ProblemReport | undefined;
  /** Why the objects were not checked. */
  readonly objectsProblem?: string | undefined;
}

export interface Judgement {
  readonly findings: readonly Finding[];
  /** By the worst finding. Only 'failed' means that the cluster does not work, so the error of a claim gives 'at-risk'. */
  readonly verdict: 'healthy' | 'partly-measured' | 'at-risk' | 'failed';
}

export interface Finding {
  /** 'unmeasured': a check could not run. The message names the check and the cause, and is printed as "Unknown". */
  readonly level: 'error' | 'warning' | 'unmeasured' | 'note';
  readonly topic:
    | 'majority'
    | 'store'
    | 'member'
    | 'node'
    | 'process'
    | 'disk'
    | 'fsync'
    | 'clock'
    | 'certificate'
    | 'backup'
    | 'claim'
    | 'upgrade';
  /** One line. An error or a warning ends with its remedy. */
  readonly message: string;
}

export interface ClusterFacts {
  readonly name: string;
  /** Only for a cluster of `up`. */
  readonly runtime?: 'containerd' | 'simulated';
  /** These two only for nodes in containers. */
  readonly driver?: 'docker' | 'podman';
  readonly localhostPorts?: readonly LocalhostPort[];
  /** Whether pods, DNS and image pulls may reach beyond the cluster. */
  readonly egress?: Egress | undefined;
  /** The free space on the disk with the cluster's data, images and pods. */
  readonly freeDiskBytes?: number | undefined;
  /** The address of the API for clients. */
  readonly server: string;
  /** Certificate files for etcd clients, which connect to the `etcd` addresses of the members. Only for a cluster of `up`. */
  readonly etcdClient?: { readonly ca: string; readonly cert: string; readonly key: string };
  readonly members: readonly MemberStatus[];
  /** No member has listed the others, so there can be more. */
  readonly isMemberListPartial?: boolean | undefined;
  readonly nodes: readonly NodeStatus[];
  /** Why the nodes could not be listed. */
  readonly nodesProblem?: string | undefined;
  /** Why the pods could not be listed. */
  readonly podsProblem?: string | undefined;
  /** The bound claims of the class standard. Absent if they could not be listed. */
  readonly claims?: readonly ClaimStatus[] | undefined;
  /** The claims of any class in the phase Lost, with the names of their PersistentVolumes. */
  readonly lostClaims?: readonly Pick<ClaimStatus, 'name' | 'volume'>[] | undefined;
  /** The claims with a volume that `volume move` holds. */
  readonly movingClaims?: readonly string[] | undefined;
  readonly claimsProblem?: string | undefined;
  /** Absent if the volumes or the nodes could not be listed. */
  readonly replicated?: readonly ReplicatedStatus[] | undefined;
  /** The certificates of `--acme-email`, or why they could not be read. */
  readonly acmeCertificates?: readonly AcmeCertificate[] | undefined;
  readonly acmeProblem?: string | undefined;
  /** The kubeconfig in use, and when its certificate expires or why it could not be read. */
  readonly kubeconfig?:
    | { readonly file: string; readonly expiresMs?: number | undefined; readonly problem?: string | undefined }
    | undefined;
  readonly processes: readonly ProcessStatus[];
  /** Why the server or the agent of this machine does not run, each with its remedy. */
  readonly machineProblems?: readonly string[] | undefined;
}

export interface MemberStatus extends MemberState {
  readonly ordinal: number;
  readonly name: string;
  readonly address: string;
  /** The address of etcd's v3 API, which accepts administrators' certificates. */
  readonly etcd?: string;
  readonly isLearner?: boolean | undefined;
}

/** What asking one member shows. */
export interface MemberState {
  readonly id?: string | undefined;
  /** 'silent': does not answer. 'starting': answers, but is not ready. */
  readonly state: 'ready' | 'starting' | 'silent';
  readonly leader: boolean;
  readonly term?: number;
  readonly revision?: number;
  readonly dataBytes?: number;
  readonly raftIndex?: number;
  /** A majority has just confirmed a read through this member. */
  readonly hasMajority?: boolean | undefined;
  /** Why the member refused that read. `hasMajority` is then absent. */
  readonly readProblem?: string | undefined;
  /** Its clock minus this machine's. */
  readonly clockOffsetMs?: number | undefined;
  /** '0.3.0+1a2b3c4d', or '0.1 or 0.2'. */
  readonly version?: string | undefined;
  /** False until `upgrade --finalize`. Absent for releases before 0.3, like `health`. */
  readonly isFinalized?: boolean | undefined;
  readonly health?: MemberHealth | undefined;
  /** Why the member, or its metrics, could not be read. */
  readonly problem?: string | undefined;
}

export interface NodeStatus {
  readonly name: string;
  readonly ready: boolean;
  readonly address: string;
  readonly podCidr: string;
  /** Why the cluster cannot give it a `podCidr`. */
  readonly podRangeProblem?: string | undefined;
  /** Absent if the pods could not be listed. */
  readonly pods?: number | undefined;
  /** Absent for simulated nodes and for those of older versions. */
  readonly routes?: PathCounts | undefined;
  readonly version?: string | undefined;
  /** Another kubelet than Trireme's runs it, and `version` is that kubelet's. */
  readonly isForeign?: boolean | undefined;
  /** Absent if the node does not report it. */
  readonly hasDiskPressure?: boolean | undefined;
  /** Its clock minus this machine's. */
  readonly clockOffsetMs?: number | undefined;
  /** The directories with data that no PersistentVolume names. */
  readonly strayVolumes?: readonly string[] | undefined;
  /** The same for copies of replicated volumes. */
  readonly strayCopies?: readonly string[] | undefined;
  readonly certificateExpiresMs?: number | undefined;
  /** Why it is not Ready, or why its kubelet could not be asked. */
  readonly problem?: string | undefined;
}

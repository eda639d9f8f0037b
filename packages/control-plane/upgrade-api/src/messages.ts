import type { MachineState } from './power-messages.ts';

export type Role = 'member' | 'node';

/** GET, with any client certificate of the cluster, returns `{ version }`. */
export const versionPath = '/trireme/v1/version';

/** For administrators, at a member and at a kubelet: GET returns a `PartState`, and POST starts an `Order`. */
export const upgradePath = '/trireme/v1/upgrade';

/** Routes below `upgradePath`. Kubelets have only the first three. */
export const upgradePaths = {
  /** PUT stores the archive of a program. The header `x-trireme-sha256` has its checksum. */
  program: `${upgradePath}/program`,
  /** PUT stores an executable of Node.js, with the same header. Since 0.4. */
  nodeJs: `${upgradePath}/nodejs`,
  /** GET returns a `RebootNeed`, and POST carries out a `PowerOrder`. Since 0.4. */
  machine: `${upgradePath}/machine`,
  /** As `start`, for a `PowerGoal`. Since 0.4. */
  startPower: `${upgradePath}/start-power`,
  /** POST of a `Goal` starts a process on the member's machine that upgrades the whole cluster. */
  start: `${upgradePath}/start`,
  /** POST makes another member the leader. */
  handOver: `${upgradePath}/hand-over`,
  /** POST gives the cluster the newest format of this member. */
  finalize: `${upgradePath}/finalize`,
} as const;

/** A member passes requests for this path, and for the kubelets' routes below it, to the node. */
export function nodeUpgradePath(nodeName: string): string {
  return `${upgradePath}/nodes/${nodeName}`;
}

export interface NodeJs {
  /** '26.10.0' */
  readonly version: string;
  /** 'linux-x64' */
  readonly platform: string;
}

/** What the operator asked for. */
export interface Goal {
  /** Identifies one run of the command. */
  readonly id: string;
  /** Absent: go back to the versions before the last upgrade. */
  readonly version?: string | undefined;
  /** How long a restarted member or node may take to pass its checks. */
  readonly timeoutMs: number;
  readonly allowsDowntime: boolean;
  readonly allowsNoRollback: boolean;
  /** The id of an earlier run that has stopped without ending. */
  readonly replaces?: string | undefined;
  /** The names of nodes that keep their version, and whose health does not count. */
  readonly without?: readonly string[] | undefined;
  /** For each machine of that platform that runs an older Node.js. */
  readonly nodeJs?: NodeJs | undefined;
}

/** Work for the machine of one member or node. A repeated order with the same id has no further effect. */
export interface Order extends Pick<Goal, 'timeoutMs' | 'allowsNoRollback'> {
  readonly id: string;
  /** 'prepare' installs `version` and records the way back; 'switch' restarts with it; 'revert' leaves it again. */
  readonly type: 'prepare' | 'switch' | 'revert';
  readonly version: string;
  /** The version that runs now. */
  readonly running?: string | undefined;
  /** The version of the Node.js that comes with the program. Absent: the part keeps its own. */
  readonly nodeJs?: string | undefined;
}

/** Where a member or node is on its machine. */
export interface PartPlace {
  readonly role: Role;
  readonly directory: string;
  /** The URL of the member's own API. */
  readonly url?: string | undefined;
  /** Only for a process of `up`. */
  readonly keeper?: { readonly clusterName: string; readonly process: string } | undefined;
  /** The directory of the new program. Absent: it is installed already, or was uploaded. */
  readonly source?: string | undefined;
  /** The executable of the new Node.js. Absent: as for `source`. */
  readonly nodeJsFile?: string | undefined;
}

export interface Job extends Pick<Order, 'id' | 'type' | 'version'> {
  /** 'failed': the part runs as before. 'stuck': it runs with neither version, or the worker died. */
  readonly state: 'running' | 'done' | 'failed' | 'stuck';
  readonly problem?: string | undefined;
}

/** A prepared change of version. */
export interface Change {
  readonly from?: string | undefined;
  readonly to: string;
  readonly atMs: number;
  readonly hasWayBack: boolean;
}

export interface PartState {
  /** Since 0.4. */
  readonly machine?: MachineState | undefined;
  /** The last order. */
  readonly job?: Job | undefined;
  /** The newest first. */
  readonly changes: readonly Change[];
  /** The versions that the machine has installed. */
  readonly installed: readonly string[];
  /** The Node.js that runs the part. Absent if it cannot be changed: 0.3 takes none from another machine. */
  readonly nodeJs?: NodeJs | undefined;
  /** The versions of Node.js that upgrades have brought to the machine. */
  readonly installedNodeJs?: readonly string[] | undefined;
}

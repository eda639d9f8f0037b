import type { ClusterSpec, NodeSpec } from '../cluster-spec.ts';

/** TRIREME_HOME in the container of a node. It lies on the node's volume. */
export const homeInNode = '/var/lib/trireme';
export const tokenInNode = '/run/agent.token';

/** All that a node can open on the keeper's machine. `order` gives a `NodeOrder`, and takes its result; both are JSON. */
export type KeeperTarget = 'order' | 'api' | 'pulls';

export type NodeWork =
  | {
      readonly type: 'run-agent';
      readonly flags: readonly string[];
      readonly env: Readonly<Record<string, string>>;
      readonly token: string;
    }
  | { readonly type: 'stop-pods'; readonly limitMs: number };

export interface NodeOrder {
  readonly spec: Pick<ClusterSpec, 'name' | 'controlPlaneHost' | 'port' | 'pullProxyPort' | 'egress'>;
  readonly node: NodeSpec;
  readonly machineId: string;
  /** Clients of the node's DNS relay. */
  readonly ranges: readonly string[];
  readonly registry: RegistryRoute | undefined;
  readonly work: NodeWork;
}

/** Nodes pull the images of `localhost:PORT` from `address`. */
export interface RegistryRoute {
  readonly port: number;
  readonly address: string;
}

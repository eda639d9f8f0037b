import type { EventRecorder } from '@trireme/client';
import type { ContainerRuntime } from '@trireme/ports';
import type { Node } from '@trireme/schema/types/core/v1';
import type { DownwardFacts } from '../../container/downward-api.ts';
import type { NodeSettings } from '../../node/node-status.ts';
import type { DeviceSupply } from '../devices/device-supply.ts';
import { createNodeLease, type NodeLease, type NodeLeaseDeps } from './node-lease.ts';
import { createNodeRegistrar } from './node-registrar.ts';
import type { PressureGauge } from './pressure-gauge.ts';

/** The node that this kubelet runs on. */
export interface LocalNode {
  readonly name: string;
  /** The first one is the address that other nodes use. */
  readonly hostIps: readonly string[];
  /** The Node object as last written or read; undefined until the node is registered. */
  current(): Node | undefined;
  /** Reads the Node object again. */
  refresh(): Promise<void>;
  readonly lease: Pick<NodeLease, 'renew' | 'whenRenewed'>;
  /** The node takes no more pods. */
  readonly isShuttingDown: boolean;
}

/** Registers the node, and reports its status and heartbeats until it is stopped. */
export interface LocalNodeReporter extends LocalNode {
  start(): void;
  whenRegistered(): Promise<void>;
  /** Refuses new pods from now on, and reports that the node is not ready. */
  announceShutdown(): Promise<void>;
  stop(): Promise<void>;
}

export interface LocalNodeDeps extends NodeLeaseDeps {
  readonly runtime: ContainerRuntime;
  readonly gauge: PressureGauge;
  readonly recorder: EventRecorder;
  readonly supply: Pick<DeviceSupply, 'counts' | 'subscribe'>;
}

export interface LocalNodeOptions {
  readonly settings: NodeSettings;
  readonly statusReportMs: number;
  readonly leaseDurationSeconds: number;
}

export function createLocalNode(deps: LocalNodeDeps, options: LocalNodeOptions): LocalNodeReporter {
  const { settings } = options;
  const registrar = createNodeRegistrar(deps, settings, options.statusReportMs, deps.gauge);
  const current = (): Node | undefined => registrar.node;
  const lease = createNodeLease(deps, settings.nodeName, current, options.leaseDurationSeconds);
  let isShuttingDown = false;
  return {
    name: settings.nodeName,
    hostIps: settings.facts.internalIps,
    current,
    lease,
    refresh: registrar.refresh,
    start() {
      registrar.start();
      lease.renew();
    },
    whenRegistered: registrar.whenRegistered,
    get isShuttingDown() {
      return isShuttingDown;
    },
    announceShutdown() {
      isShuttingDown = true;
      return registrar.announceShutdown();
    },
    async stop() {
      await Promise.all([lease.stop(), registrar.stop()]);
    },
  };
}

export function downwardFacts(
  { hostIps, current }: Pick<LocalNode, 'hostIps' | 'current'>,
  podIps: readonly string[],
): DownwardFacts {
  return { podIps, hostIps, allocatable: current()?.status?.allocatable ?? {} };
}

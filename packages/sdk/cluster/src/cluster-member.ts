import type { HistoryOptions, NodeDialer } from '@trireme/apiserver';
import { CodedError } from '@trireme/base';
import type { MemberSettings } from '@trireme/member';
import type { ConnectRemoteServer, ContainerRuntime, HttpHandler } from '@trireme/ports';
import type { Member, MemberPeer } from '@trireme/store';
import type { ControlPlaneOptions } from './control-plane-options.ts';
import type { Server } from './failover.ts';
import { createLifetime, type Lifetime } from './lifetime.ts';
import { type MemberProcess, startMemberProcess } from './member-process.ts';
import type { ClusterWorld } from './world.ts';

/** A member of the control plane: store, apiserver, scheduler and controllers. Its disk outlives its processes. */
export interface ClusterMember extends Server {
  /** Sends requests to this member only. They reject with 'unreachable' while it does not run. */
  readonly handler: HttpHandler;
  /** True if this member is the store's leader. */
  isLeader(): boolean;
  /** The components for which this member holds the lease. */
  readonly leads: { readonly controllers: boolean; readonly scheduler: boolean };
  /** Direct access to its store, without the API. Undefined while it does not run. */
  readonly store: Member | undefined;
  /** Simulates `kill -9` and a power failure: the disk keeps only synced writes. */
  kill(): void;
  /** Stops it gracefully: it releases its leases first. */
  stop(): Promise<void>;
  /** Starts it from its disk, and kills it first if it runs. Resolves when it serves the API. */
  restart(): Promise<void>;
}

export interface ClusterMemberOptions extends ControlPlaneOptions {
  readonly position: number;
  readonly peers: readonly MemberPeer[];
  readonly prepareStore?: MemberSettings['prepareStore'];
}

/** The servers that the apiserver of a member calls. */
export interface MemberReach {
  readonly dialNode: NodeDialer;
  readonly connectRemote: ConnectRemoteServer;
  readonly connectMember: HistoryOptions['connectMember'];
}

const pollMs = 10;

export function createClusterMember<R extends ContainerRuntime>(
  world: ClusterWorld<R>,
  { dialNode, connectRemote, connectMember }: MemberReach,
  options: ClusterMemberOptions,
): ClusterMember {
  const name = memberName(options.position);
  const logger = world.logger.with({ member: name });
  const machine = world.machine(BigInt(options.position + 1));
  let life: Lifetime | undefined;
  let running: MemberProcess | undefined;
  let incarnation = 0;

  const start = async (own: Lifetime): Promise<void> => {
    incarnation += 1;
    const { tokens, encryption, verifySignature, linkToApi } = world;
    const random = world.random(`${name}/${incarnation}`);
    const { disk, level, transport, history, calm } = machine.attach(() => !own.ended);
    const deps = {
      life: own,
      random,
      logger,
      disk,
      level,
      transport,
      calm,
      tokens,
      encryption,
      history: history && { ...history, connectMember },
      verifySignature,
      linkToApi,
      dialNode,
      connectRemote,
    };
    const started = await own.during(startMemberProcess(deps, { ...options, name, incarnation }));
    running = started;
    while (!started.ready()) await own.during(new Promise<void>((resolve) => void own.time.after(pollMs, resolve)));
  };
  const kill = (): void => {
    if (!life) return;
    life.end();
    life = undefined;
    running = undefined;
    machine.crash();
  };

  return {
    name,
    get running() {
      return running !== undefined;
    },
    get ready() {
      return running?.ready() ?? false;
    },
    async handler(request, peer) {
      if (!running) throw new CodedError('unreachable', `${name} does not run. Start it first.`);
      return await running.handler(request, peer);
    },
    isLeader: () => running?.store.isLeader() ?? false,
    get leads() {
      return running?.loops.leads ?? { controllers: false, scheduler: false };
    },
    get store() {
      return running?.store;
    },
    kill,
    async stop() {
      const ending = life;
      if (running) await world.drive(running.stop());
      if (ending === life) kill();
    },
    async restart() {
      kill();
      life = createLifetime(world.time, name);
      await world.drive(start(life));
    },
  };
}

export function memberName(position: number): string {
  return `member-${position + 1}`;
}

import {
  createDirectTransport,
  type EncryptionOptions,
  type HistoryOptions,
  type NodeDialer,
  type TokenSigner,
} from '@trireme/apiserver';
import { createMetrics } from '@trireme/base/metrics';
import { createApiClient } from '@trireme/client';
import {
  type ControlLoop,
  type ControlLoops,
  createControlLoops,
  type MemberSettings,
  peerOf,
  startMember,
  subjects,
} from '@trireme/member';
import {
  type ConnectRemoteServer,
  type Disk,
  type HttpHandler,
  type Logger,
  type PeerTransport,
  type Random,
  sleep,
  type VerifySignature,
} from '@trireme/ports';
import type { Member, MemberDeps, MemberPeer, StateLevel } from '@trireme/store';
import type { ControlPlaneOptions } from './control-plane-options.ts';
import { createElectionTime } from './election-time.ts';
import { handlerWithLifetime, type Lifetime } from './lifetime.ts';
import type { LinkToApi } from './world.ts';

export interface MemberProcessDeps {
  readonly life: Lifetime;
  readonly random: Random;
  readonly logger: Logger;
  readonly disk: Disk;
  readonly level: () => StateLevel;
  readonly transport: PeerTransport;
  readonly calm?: MemberDeps['calm'];
  readonly tokens: TokenSigner;
  readonly encryption: EncryptionOptions | undefined;
  readonly history: HistoryOptions | undefined;
  readonly linkToApi?: LinkToApi | undefined;
  readonly verifySignature?: VerifySignature | undefined;
  readonly dialNode: NodeDialer;
  readonly connectRemote: ConnectRemoteServer;
}

export interface MemberProcessOptions extends ControlPlaneOptions {
  readonly name: string;
  readonly position: number;
  /** Grows with every start, so that each process has its own identity in leases. */
  readonly incarnation: number;
  readonly peers: readonly MemberPeer[];
  readonly prepareStore?: MemberSettings['prepareStore'];
}

const pollMs = 10;

/** A whole member of the control plane in this process: store, apiserver, scheduler and controllers. */
export interface MemberProcess {
  readonly store: Member;
  readonly handler: HttpHandler;
  readonly loops: ControlLoops;
  ready(): boolean;
  /** Releases the leases that it holds, then ends. */
  stop(): Promise<void>;
}

export async function startMemberProcess(
  deps: MemberProcessDeps,
  options: MemberProcessOptions,
): Promise<MemberProcess> {
  const { life, random, logger, disk, level, transport, tokens, encryption, dialNode, connectRemote } = deps;
  const { time } = life;
  const { podCidr, serviceCidr, memberIp, memberPort } = options.addresses;
  const metrics = createMetrics();
  const member = await startMember(
    {
      time,
      random,
      logger,
      metrics,
      tokens,
      encryption,
      verifySignature: deps.verifySignature,
      connectRemote,
      frontProxy: options.frontProxy,
      certificates: options.certificates,
      audit: options.audit,
      history: deps.history,
      dialNodes: () => dialNode,
      store: { disk, level, transport, calm: deps.calm },
    },
    {
      id: BigInt(options.position + 1),
      peers: options.peers,
      store: options.store,
      prepareStore: options.prepareStore,
      serviceCidr,
      access: options.access,
      admissionControl: options.admission,
      runtimeConfig: options.runtimeConfig,
      advertise: { ip: memberIp(options.position), port: memberPort },
    },
  );
  const handler = handlerWithLifetime(member.api.handler, life, options.name);
  const clientOf = (loop: ControlLoop) => {
    const direct = createDirectTransport(handler, peerOf(subjects[loop]));
    return createApiClient(deps.linkToApi?.(`${options.name}/${loop}`, life, direct) ?? direct, { time });
  };
  const clients = { controllers: clientOf('controllers'), scheduler: clientOf('scheduler') };
  const loops = createControlLoops(
    { time, random, logger, clients, metrics, electionTime: deps.calm && createElectionTime(time, deps.calm) },
    { ...options, identity: `${options.name}_${options.incarnation}`, podCidr, serviceCidr },
  );
  const stopping = new AbortController();
  const work = async (): Promise<void> => {
    // Before the apiserver is ready, the roles that grant these clients their rights may be missing.
    while (!member.api.ready() && !stopping.signal.aborted) await sleep(time, pollMs, stopping.signal);
    await loops.run(stopping.signal);
  };
  const working = options.controllers === 'off' ? undefined : work();
  return {
    store: member.store,
    handler,
    loops,
    ready: () => member.api.ready(),
    async stop() {
      stopping.abort();
      await working;
      await member.stop();
    },
  };
}

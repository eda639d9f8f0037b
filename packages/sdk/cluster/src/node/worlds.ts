import { createHash, createHmac, timingSafeEqual } from 'node:crypto';
import { createSystemRandom, createSystemTime, systemCiphers, verifySignature } from '@trireme/adapter-system';
import type { TokenSigner } from '@trireme/apiserver';
import { toBase64 } from '@trireme/base';
import { createAnsweringProber, createMemoryNodeFiles, withProcFiles } from '@trireme/kubelet/testing';
import type { ConnectRemoteServer, HttpHandler, HttpTransport, Logger, Random, Time, Timers } from '@trireme/ports';
import {
  createSimulatedRuntime,
  type ImageBehaviour,
  type SimulatedDelays,
  type SimulatedRuntime,
} from '@trireme/simulated-runtime';
import {
  createMemoryDisk,
  createPeerNetwork,
  createSeededRandom,
  type PeerNetwork,
  type SeededRandom,
} from '@trireme/testkit';
import type { Cluster } from '../compose-cluster.ts';
import { createLifetime } from '../lifetime.ts';
import type { ClusterWorld, NodePlace } from '../world.ts';
import { createMemoryMachine } from './memory-machine.ts';
import { createSkippableTime } from './skippable-time.ts';

/** The parts of a world that differ between the real and the virtual clock. */
interface Pace {
  readonly time: Time;
  readonly drive: <T>(work: Promise<T>) => Promise<T>;
  readonly random: (part: string) => Random;
  readonly peerDelayMs?: (random: SeededRandom) => number;
  readonly syncMs?: (random: SeededRandom) => number;
  readonly delays: Partial<SimulatedDelays>;
}

export interface SimulatedWorld extends ClusterWorld<SimulatedRuntime> {
  /** The network between the store's members. */
  readonly network: PeerNetwork;
  /** Moves a real clock forward. */
  readonly skip?: (ms: number) => Promise<void>;
  /** The handler for clients that come through sockets. Default: the API with the control endpoint. */
  readonly front?: (cluster: Cluster<SimulatedRuntime>) => HttpHandler;
  /** Cancels all timers: messages in transit, running containers. */
  end(): void;
}

export interface WorldOptions {
  readonly seed: number;
  readonly logger: Logger;
  readonly images: Readonly<Record<string, ImageBehaviour>>;
  readonly delays: Partial<SimulatedDelays> | undefined;
}

/** A world on the machine's clock, without artificial delays. */
export function createRealWorld(options: WorldOptions): SimulatedWorld {
  const system = createSystemRandom();
  const time = createSkippableTime(createSystemTime());
  const world = createWorld(options, {
    time,
    drive: (work) => work,
    random: () => system,
    delays: { sandboxMs: 5, createMs: 1, startMs: 5, pullMs: 10, termMs: 5 },
  });
  return { ...world, connectRemote: connectOnFirstUse, skip: time.skip };
}

/** Few tests have a server outside of the cluster, so the code for sockets is loaded on first use. */
const connectOnFirstUse: ConnectRemoteServer = (server) => {
  let opened: Promise<HttpTransport> | undefined;
  return {
    async request(request) {
      opened ??= import('./https-endpoint.ts').then(({ connectWithSockets }) => connectWithSockets(server));
      return await (await opened).request(request);
    },
    close: async () => (await opened)?.close?.(),
  };
};

/** A world on a virtual clock. Messages and disk syncs take a time that depends on the seed. */
export function createVirtualWorld(options: WorldOptions, time: Time, drive: Pace['drive']): SimulatedWorld {
  return createWorld(options, {
    time,
    drive,
    random: (part) => seededFor(options.seed, part),
    peerDelayMs: (random) => 1 + random.below(4),
    syncMs: (random) => random.below(4),
    delays: {},
  });
}

function createWorld(options: WorldOptions, pace: Pace): SimulatedWorld {
  const { seed, logger } = options;
  const { drive, random, peerDelayMs, syncMs } = pace;
  const life = createLifetime(pace.time, 'the cluster');
  const { time } = life;
  const ofNetwork = seededFor(seed, 'network');
  const encryptionKey = toBase64(random('encryption').bytes(32));
  const network = createPeerNetwork(
    { time: promptTimers(time, pace.time.soon), random: ofNetwork.fork() },
    { delayMs: () => peerDelayMs?.(ofNetwork) ?? 0 },
  );
  return {
    time,
    logger,
    verifySignature,
    drive,
    network,
    random,
    end: life.end,
    tokens: createLocalTokenSigner(random('tokens').bytes(32)),
    encryption: { ciphers: systemCiphers, ring: () => ({ current: encryptionKey }) },
    machine(id) {
      const ofDisk = seededFor(seed, `disk-${id}`);
      const disk = createMemoryDisk(syncMs ? { time, syncMs: () => syncMs(ofDisk) } : {});
      return createMemoryMachine(id, { disk, network, random: ofDisk.fork() });
    },
    runtime(place: NodePlace) {
      const files = createMemoryNodeFiles();
      const { podCidrs, hostIps, capacity } = place;
      const delays = { ...pace.delays, ...options.delays };
      const runtime = createSimulatedRuntime({
        time,
        random: place.random,
        options: { podCidr: podCidrs.join(','), hostIps, logs: files, delays, images: options.images },
      });
      const machine = { totalMemoryBytes: capacity.memoryBytes, usage: runtime.machineStats };
      return {
        runtime,
        files: withProcFiles(files, machine),
        prober: createAnsweringProber(runtime.answer),
        watchdog: runtime.watchdog,
      };
    },
  };
}

/**
 * Runs timers without a delay in the next turn of the event loop. Node's own timers wait at least a millisecond, which would make three
 * members ready a third later.
 */
function promptTimers(time: Timers, soon: Timers['soon']): Timers {
  if (!soon) return time;
  return {
    after(delayMs, callback) {
      if (delayMs > 0) return time.after(delayMs, callback);
      let isDue = true;
      soon(() => {
        if (isDue) callback();
      });
      return {
        cancel() {
          isDue = false;
        },
      };
    },
  };
}

/** Each part has a source of its own, derived from its name, so adding a part does not change the numbers of the others. */
export function seededFor(seed: number, part: string): SeededRandom {
  return createSeededRandom(createHash('sha256').update(`${seed}/${part}`).digest().readUInt32LE());
}

/**
 * Service account tokens that only this cluster can verify. They name the algorithm RS256, which clients expect, but carry an HMAC with a
 * secret of this process: that needs no key generation, and the same seed gives the same tokens.
 */
function createLocalTokenSigner(secret: Uint8Array): TokenSigner {
  const keyId = 'local';
  const mac = (data: Uint8Array): Uint8Array => new Uint8Array(createHmac('sha256', secret).update(data).digest());
  return {
    keyId,
    sign: async (data) => mac(data),
    async verify(data, signature, wanted) {
      const right = mac(data);
      return (wanted ?? keyId) === keyId && signature.length === right.length && timingSafeEqual(signature, right);
    },
    publicKeys: () => [],
  };
}

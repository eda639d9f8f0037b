import type { AdmissionControl, AuditEvent, AuditPolicy, TokenSigner } from '@trireme/apiserver';
import { CodedError } from '@trireme/base';
import type { Cloud } from '@trireme/controllers';
import type { MemberAccess } from '@trireme/member';
import { type Logger, silentLogger } from '@trireme/ports';
import type { ImageBehaviour, SimulatedDelays, SimulatedRuntime } from '@trireme/simulated-runtime';
import type { MemberOptions } from '@trireme/store';
import { createVirtualTime, type PeerNetwork, type VirtualTime } from '@trireme/testkit';
import type { ClusterSnapshot } from '@trireme/what-if';
import { createAddressPlan } from '../address-plan.ts';
import { type Cluster, composeCluster } from '../compose-cluster.ts';
import { type OptionNames, refuseUnknownOptions } from '../known-options.ts';
import type { NodeCapacity } from '../world.ts';
import { withCalm } from './calm-world.ts';
import { copyOptions } from './copy/copy-options.ts';
import { copyWorld, type SyncedPods } from './copy/copy-world.ts';
import type { HttpsEndpoint, HttpsOptions } from './https-endpoint.ts';
import { createRealWorld, createVirtualWorld, type SimulatedWorld } from './worlds.ts';

const endlessMs = 365 * 24 * 3600 * 1000;

export interface CreateClusterOptions {
  /** Members of the control plane. Default 1. With 3, the cluster survives the loss of one. */
  readonly members?: number;
  /** Default 1; 0 without controllers. With `from`: nodes beside those of the snapshot, default 0. */
  readonly nodes?: number;
  /** 'off': only the API server runs, as in envtest. Nothing schedules pods, collects garbage or deletes namespaces. Default 'on'. */
  readonly controllers?: 'on' | 'off';
  /**
   * Makes a copy of another cluster, with its objects and nodes. Running pods go on, and failing ones keep failing. The copy has
   * no webhooks and opens no connections. A virtual clock starts at the time of the snapshot.
   */
  readonly from?: ClusterSnapshot;
  /** The container runtime. Simulated containers start, log and exit, and a test can make them crash. */
  readonly runtime?: 'simulated';
  /**
   * 'real' (the default): the machine's clock. 'virtual': a clock that advances only while the test waits for the cluster, so hours
   * take seconds. A VirtualTime: a virtual clock that the caller also controls.
   */
  readonly time?: 'real' | 'virtual' | VirtualTime;
  /** On a virtual clock, the same seed gives the same history, byte for byte. Default 1. */
  readonly seed?: number;
  /** True: also serves the API on a free loopback port, with a `kubeconfig` for any client. Needs the real clock. */
  readonly https?: boolean | HttpsOptions;
  /** How containers of these images behave. Containers of other images run until they are stopped, and pass every probe. */
  readonly images?: Readonly<Record<string, ImageBehaviour>>;
  /** How long the runtime's operations take. */
  readonly delays?: Partial<SimulatedDelays>;
  /** Of each node. Default: 8 CPUs, 32 GiB, 110 pods. */
  readonly capacity?: Partial<NodeCapacity>;
  /**
   * The addresses for Services of type LoadBalancer: 'nodes' (the default) for those of the nodes, ranges such as
   * '10.0.0.100-10.0.0.120' for one address each, or 'off' if the code under test gives them.
   */
  readonly loadBalancerAddresses?: 'nodes' | 'off' | readonly string[];
  /** The hooks of a cloud. If it has `describeMachine`, the nodes are its machines. */
  readonly cloud?: Cloud;
  /**
   * The addresses of pods: one range, or for a dual-stack cluster one of each family, the primary first: '10.244.0.0/16,fd00:10:244::/56'.
   */
  readonly podCidr?: string;
  /** The addresses of Services, in the same form: '10.96.0.0/16,fd00:10:96::/112'. */
  readonly serviceCidr?: string;
  /** Users of other issuers, and authorizers beside RBAC. Serve the issuers and webhooks with `cluster.serve`. */
  readonly access?: MemberAccess;
  /** Admission plugins to enable or disable, by kube-apiserver's names, and their configurations. */
  readonly admission?: AdmissionControl;
  /** Versions of the built-in API to switch on or off, as kube-apiserver's `--runtime-config`. */
  readonly runtimeConfig?: string;
  /**
   * Has no effect: every cluster marks a pod before it removes it.
   * @deprecated
   */
  readonly podRemovalDelayMs?: number;
  /** Signs service account tokens. Default: a signer whose tokens only this cluster can verify. */
  readonly tokenSigner?: TokenSigner;
  /** Creates the kinds of the Gateway API and the GatewayClass 'trireme', as real clusters do. Default 'off'. */
  readonly gatewayApi?: 'on' | 'off';
  /** Options of the store's members, such as a small `checkpointEntries`. */
  readonly store?: Partial<MemberOptions>;
  /**
   * Is called for each request that the API has answered, with its user, its verb and its object, but no bodies. So a test can say
   * how often an operator writes, or which Secrets it reads. Requests of the cluster's own components are among them.
   */
  readonly onRequest?: (event: AuditEvent) => void;
  /** Default: no logs. */
  readonly logger?: Logger;
}

const optionNames: OptionNames<CreateClusterOptions> = {
  members: true,
  nodes: true,
  controllers: true,
  from: true,
  runtime: true,
  time: true,
  seed: true,
  https: true,
  images: true,
  delays: true,
  capacity: true,
  loadBalancerAddresses: true,
  cloud: true,
  podCidr: true,
  serviceCidr: true,
  access: true,
  admission: true,
  runtimeConfig: true,
  podRemovalDelayMs: true,
  tokenSigner: true,
  gatewayApi: true,
  store: true,
  onRequest: true,
  logger: true,
};

/** A cluster with simulated nodes. */
export interface SimulatedCluster extends Cluster<SimulatedRuntime> {
  /** The network between the store's members, which a test can partition and heal. */
  readonly network: PeerNetwork;
  /** 'https://127.0.0.1:40123'; undefined without https. */
  readonly url: string | undefined;
  /** An administrator's kubeconfig, as text; undefined without https. */
  readonly kubeconfig: string | undefined;
}

/** A cluster with `https`, which has an address. */
export interface ServedCluster extends SimulatedCluster {
  readonly url: string;
  readonly kubeconfig: string;
}

/** Starts a cluster in this process. Resolves when its nodes are ready and pods can be created. */
export function createCluster(
  options: CreateClusterOptions & { readonly https: true | HttpsOptions },
): Promise<ServedCluster>;
export function createCluster(options?: CreateClusterOptions): Promise<SimulatedCluster>;
export async function createCluster(options: CreateClusterOptions = {}): Promise<SimulatedCluster> {
  refuseUnknownOptions('create a cluster', options, optionNames);
  const { https = false, time = 'real' } = options;
  if (https && time !== 'real')
    throw new CodedError('bad-options', 'create a cluster: sockets need the real clock. Leave out https or time.');
  if (!options.from) return await startCluster(createWorld(options), options);
  return await createCopy({ ...options, from: options.from }, 'all');
}

export async function createCopy(
  options: CreateClusterOptions & { readonly from: ClusterSnapshot },
  synced: SyncedPods,
): Promise<SimulatedCluster> {
  const { from, ...defaults } = copyOptions(options.from);
  return await startCluster(copyWorld(createWorld(options), from, synced), { ...defaults, ...options, from });
}

/** Starts a cluster in a world of the caller. The world ends with the cluster. */
export async function startCluster(world: SimulatedWorld, options: CreateClusterOptions): Promise<SimulatedCluster> {
  const { https = false, time = 'real' } = options;
  const listening: HttpsOptions = typeof https === 'object' ? https : { port: 0 };
  try {
    // Certificates and sockets would double the import time, and few tests need them.
    const sockets = https ? await import('./https-endpoint.ts') : undefined;
    const ca = await sockets?.createClusterCa(world.time.now());
    const frontProxy = ca && (await sockets?.createFrontProxy(ca, world.time.now()));
    const addresses = createAddressPlan(options);
    const cluster = await composeCluster(
      { ...world, tokens: options.tokenSigner ?? world.tokens, createPodKey: sockets?.createPodKey },
      {
        members: options.members ?? 1,
        nodes: options.nodes ?? (options.controllers === 'off' ? 0 : 1),
        controllers: options.controllers,
        admission: options.admission,
        runtimeConfig: options.runtimeConfig,
        capacity: { cpus: 8, memoryBytes: 32 * 2 ** 30, maxPods: 110, ...options.capacity },
        addresses,
        rootCa:
          listening.certificate?.cert ??
          ca?.certificatePem ??
          '# This cluster has no sockets, so there is nothing to verify.\n',
        frontProxy,
        from: options.from,
        access: options.access,
        cloud: options.cloud,
        loadBalancerAddresses: options.loadBalancerAddresses,
        gatewayApi: options.gatewayApi,
        certificates: ca && sockets?.issuerOf(ca, addresses.clusterDomain),
        audit: options.onRequest && { policy: everyAnswer, sink: { write: options.onRequest } },
        store: { ...(time === 'real' ? quickStore : smallStore), ...options.store },
      },
    );
    const { time: clock, logger } = world;
    const handler = world.front?.(cluster) ?? sockets?.withControlEndpoint(cluster, world.skip) ?? cluster.handler;
    const endpoint = ca && sockets?.openHttpsEndpoint({ ca, handler, time: clock, logger }, listening);
    return withHttps(world, cluster, endpoint && (await endpoint));
  } catch (error) {
    world.end();
    throw error;
  }
}

const everyAnswer: AuditPolicy = { rules: [{ level: 'Metadata', omitStages: ['RequestReceived', 'ResponseStarted'] }] };

/** Disks are in memory, so log segments are small. */
const smallStore: Partial<MemberOptions> = { segmentBytes: 256 << 10 };
/** Elections take a tenth of a second. Members in one process stall together, so short timeouts cause no needless elections. */
const quickStore: Partial<MemberOptions> = { ...smallStore, heartbeatMs: 10, electionTimeoutMs: 50 };

function createWorld({
  time = 'real',
  seed = 1,
  logger = silentLogger,
  images = {},
  delays,
  from,
}: CreateClusterOptions): SimulatedWorld {
  const options = { seed, logger, images, delays };
  if (time === 'real') return createRealWorld(options);
  const clock = time === 'virtual' ? createVirtualTime(from?.takenAtMs) : time;
  return withCalm(createVirtualWorld(options, clock, createDrive(clock)));
}

function withHttps(
  world: SimulatedWorld,
  cluster: Cluster<SimulatedRuntime>,
  https: HttpsEndpoint | undefined,
): SimulatedCluster {
  const stop = async (): Promise<void> => {
    await cluster.stop();
    world.end();
    await https?.close();
  };
  return {
    ...cluster,
    network: world.network,
    url: https?.url,
    kubeconfig: https?.kubeconfig,
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

/**
 * Makes virtual time pass while at least one caller waits. All callers share one loop, so time does not advance twice. Between two timers
 * all pending work runs, including the callers' own, so their next steps happen at the same virtual moment on every run.
 */
function createDrive(time: VirtualTime): <T>(work: Promise<T>) => Promise<T> {
  let waiting = 0;
  let advancing: Promise<void> | undefined;
  const advance = async (): Promise<void> => {
    try {
      while (waiting > 0) await time.advanceUntil(() => waiting === 0, endlessMs, 'the awaited work');
    } finally {
      advancing = undefined;
    }
  };
  return (work) => {
    waiting += 1;
    const settled = (): void => {
      waiting -= 1;
    };
    work.then(settled, settled);
    advancing ??= advance();
    const stuck = advancing.then(() => {
      throw new CodedError('stuck', 'virtual time stopped while a caller waited: no timer is left that could wake it.');
    });
    return Promise.race([work, stuck]);
  };
}

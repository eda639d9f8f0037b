import { createDirectTransport, importObjects, type NodeDialer } from '@trireme/apiserver';
import { type Bytes, CodedError, hostPort } from '@trireme/base';
import type { ResourceClient } from '@trireme/client';
import { type ApiClient, createApiClient } from '@trireme/client';
import { builtInStorageClasses } from '@trireme/kinds';
import { peerOf, subjects } from '@trireme/member';
import {
  type ConnectRemoteServer,
  type ContainerRuntime,
  type HttpHandler,
  type HttpTransport,
  type Kv,
  type Random,
  sleep,
  type Time,
} from '@trireme/ports';
import { isNodeReady } from '@trireme/rules/nodes';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { nodes as nodeResource, serviceaccounts, storageclasses } from '@trireme/schema/resources';
import { type ClusterSnapshot, objectsOf } from '@trireme/what-if';
import { takeSnapshot } from '@trireme/what-if/host';
import type { Explanation } from '@trireme/why';
import { askWhy, parseSubject } from '@trireme/why/host';
import { checkSize } from './address-plan.ts';
import { applyManifest } from './apply-manifest.ts';
import { type ClusterMember, createClusterMember, memberName } from './cluster-member.ts';
import type { ClusterNode, InnerNode } from './cluster-node.ts';
import { type CodeServers, createCodeServers } from './code-servers.ts';
import type { ControlPlaneOptions } from './control-plane-options.ts';
import { createFailover } from './failover.ts';
import { createLifetime } from './lifetime.ts';
import { createNodePool, type NodePool } from './node-pool.ts';
import { createWaitFor, type WaitFor } from './wait-for.ts';
import type { ClusterWorld, NodeCapacity } from './world.ts';

export interface ClusterOptions extends ControlPlaneOptions {
  readonly members: number;
  readonly nodes: number;
  /** Of each node. */
  readonly capacity: NodeCapacity;
  /** The objects and nodes to begin with. The option `nodes` counts only additional nodes. */
  readonly from?: ClusterSnapshot | undefined;
}

/** A cluster in this process. */
export interface Cluster<R extends ContainerRuntime = ContainerRuntime> extends AsyncDisposable {
  /** The API as an administrator. On a virtual clock, each call makes time pass until it is answered. */
  readonly client: ApiClient;
  /** The same access as a transport, for code under test with its own client. Its requests do not make virtual time pass. */
  readonly transport: HttpTransport;
  /** All members as one server: a request goes to a member that runs. */
  readonly handler: HttpHandler;
  readonly members: readonly ClusterMember[];
  readonly nodes: readonly ClusterNode<R>[];
  /** The clock of the whole cluster. */
  readonly time: Time;
  /** Randomness for code under test. On a virtual clock it comes from the seed. */
  readonly random: Random;
  /** The member that is the store's leader now. */
  leader(): ClusterMember | undefined;
  /**
   * Serves a webhook or an aggregated API server from this process: `cluster.serve({ namespace: 'shop', service: 'hooks' },
   * handler)`. The Service need not exist. Returns a function that ends it.
   */
  readonly serve: CodeServers['serve'];
  /** Adds a node at the end of `nodes`; resolves when it is registered. It has the size, labels and taints of the node `like`. */
  addNode(options?: { readonly like?: string }): Promise<ClusterNode<R>>;
  /** The objects of the cluster now, for `createCluster({ from })` and `whatIf`. */
  snapshot(): Promise<ClusterSnapshot>;
  /** Server-side applies every object of a YAML text or file, and returns them as stored. */
  apply(manifest: string | Bytes): Promise<readonly ApiObject[]>;
  /**
   * Polls the condition until it returns something other than undefined, null, false or an error of the API, and returns that.
   * Rejects with a CodedError 'timeout' that names `what`.
   */
  readonly waitFor: WaitFor;
  /** Explains the state of an object, as `trireme why` does: `cluster.why('deploy/web', 'shop')`. Default namespace 'default'. */
  why(object: string, namespace?: string): Promise<Explanation>;
  /** Lets `ms` pass on the cluster's clock. */
  sleep(ms: number): Promise<void>;
  /** Makes virtual time pass until the work has settled. On a real clock it returns the work. */
  run<T>(work: Promise<T>): Promise<T>;
  /** Ends the whole cluster at once, and leaves no timer and no socket behind. */
  stop(): Promise<void>;
}

/** Starts a cluster in the given world. Resolves when its nodes are ready and pods can be created. */
export async function composeCluster<R extends ContainerRuntime>(
  world: ClusterWorld<R>,
  options: ClusterOptions,
): Promise<Cluster<R>> {
  checkSize(options.members, options.nodes);
  const pool: NodePool<R> = createNodePool(world, (position) => createFailover(members, position), options);
  const { nodes } = pool;
  const servers = createCodeServers(world.connectRemote);
  const kubeletOf = (name: string): HttpTransport | undefined => nodes.find((node) => node.name === name)?.kubelet;
  const members = createMembers(world, options, kubeletOf, servers.connect);
  const addNode: Cluster<R>['addNode'] = (wish) => pool.add(cluster.client, wish?.like);
  const cluster = assembleCluster(world, members, nodes, { addNode, serve: servers.serve });
  try {
    await Promise.all(members.map((member) => member.restart()));
    for (const { metadata } of builtInStorageClasses)
      if (!wantsClass(options, metadata.name))
        await cluster.client.resource(storageclasses).delete({ name: metadata.name });
    if (options.from) await Promise.all(objectsOf(options.from, nodeResource).map(pool.adopt));
    await Promise.all(Array.from({ length: options.nodes }, () => addNode()));
    if (options.controllers === 'off') return cluster;
    await cluster.waitFor('a cluster that is ready', () => isClusterReady(cluster.client, options.nodes), {
      timeoutMs: 60_000,
    });
  } catch (error) {
    await cluster.stop();
    throw error;
  }
  return cluster;
}

function createMembers<R extends ContainerRuntime>(
  world: ClusterWorld<R>,
  options: ClusterOptions,
  kubeletOf: (nodeName: string) => HttpTransport | undefined,
  connectRemote: ConnectRemoteServer,
): readonly ClusterMember[] {
  const dialNode: NodeDialer = (nodeName) => {
    const kubelet = kubeletOf(nodeName);
    if (!kubelet) throw new CodedError('unreachable', `reach the kubelet of ${nodeName}: there is no such node.`);
    return kubelet;
  };
  const peers = Array.from({ length: options.members }, (_, position) => ({
    id: BigInt(position + 1),
    url: `https://${hostPort(options.addresses.memberIp(position), 2380)}`,
    name: memberName(position),
  }));
  let imported: Promise<void> | undefined;
  // Only one member imports the objects. All members wait for it, so that no controller sees an incomplete import.
  const { from } = options;
  const prepareStore = from && ((kv: Kv) => (imported ??= importObjects(kv, from.resources)));
  const connectMember = ({ ip }: { readonly ip: string }) => {
    const member = members.find((_, position) => options.addresses.memberIp(position) === ip);
    if (!member) throw new CodedError('unreachable', `no member has the address ${ip}`);
    return createDirectTransport(member.handler, peerOf(subjects.apiserver));
  };
  const members: readonly ClusterMember[] = peers.map((_, position) =>
    createClusterMember(
      world,
      { dialNode, connectRemote, connectMember },
      { ...options, position, peers, prepareStore },
    ),
  );
  return members;
}

function assembleCluster<R extends ContainerRuntime>(
  world: ClusterWorld<R>,
  members: readonly ClusterMember[],
  nodes: readonly InnerNode<R>[],
  calls: Pick<Cluster<R>, 'addNode' | 'serve'>,
): Cluster<R> {
  const { time, drive } = world;
  const handler = createFailover(members);
  const transport = createDirectTransport(handler, peerOf(subjects.administrator));
  const client = createDrivenClient(createApiClient(transport, { time }), drive);
  const life = createLifetime(time, 'the cluster');
  const pass = (ms: number): Promise<void> => drive(life.during(sleep(time, ms)));
  const stop = async (): Promise<void> => {
    for (const node of nodes) node.kill();
    for (const member of members) member.kill();
    life.end();
  };
  return {
    client,
    transport,
    handler,
    members,
    nodes,
    time,
    random: world.random('code under test'),
    leader: () => members.find((member) => member.isLeader()),
    ...calls,
    snapshot: () => drive(takeSnapshot({ transport, time })),
    apply: (manifest) => applyManifest(client, manifest, pass),
    waitFor: createWaitFor(time, pass),
    why: async (object, namespace = 'default') =>
      await drive(askWhy({ transport, time }, { ...parseSubject(object), namespace })),
    sleep: pass,
    run: drive,
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

/** True once a new pod would start: every node accepts pods, and the default service account exists. */
async function isClusterReady(client: ApiClient, nodeCount: number): Promise<boolean> {
  const { items } = await client.resource(nodeResource).list();
  const open = items.filter(
    (node) => isNodeReady(node) && !node.spec?.taints?.some(({ effect }) => effect !== 'PreferNoSchedule'),
  );
  if (open.length < nodeCount) return false;
  await client.resource(serviceaccounts).get({ namespace: 'default', name: 'default' });
  return true;
}

/**
 * A new API server creates a default storage class. In a copy, it would take over from the default of the real cluster. Without
 * controllers, nothing would provision its volumes.
 */
function wantsClass({ from, controllers }: ClusterOptions, name: string): boolean {
  if (!from) return controllers !== 'off';
  return objectsOf(from, storageclasses).some(({ metadata }) => metadata.name === name);
}

/** A client whose calls make virtual time pass until they are answered. A watch does not, because it has no end. */
function createDrivenClient(client: ApiClient, drive: <T>(work: Promise<T>) => Promise<T>): ApiClient {
  return {
    resource: <T extends ApiObject>(ref: ResourceRef<T>): ResourceClient<T> => {
      const calls = client.resource(ref);
      return {
        get: (...args) => drive(calls.get(...args)),
        list: (...args) => drive(calls.list(...args)),
        listAll: (...args) => drive(calls.listAll(...args)),
        watch: (options) => calls.watch(options),
        create: (...args) => drive(calls.create(...args)),
        createSubresource: <Body extends object, Answer>(...args: Parameters<typeof calls.createSubresource>) =>
          drive(calls.createSubresource<Body, Answer>(args[0], args[1], args[2] as Body)),
        update: (...args) => drive(calls.update(...args)),
        patch: (...args) => drive(calls.patch(...args)),
        delete: (...args) => drive(calls.delete(...args)),
        deleteCollection: (...args) => drive(calls.deleteCollection(...args)),
      };
    },
    raw: (request) => drive(client.raw(request)),
  };
}

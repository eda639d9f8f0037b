import { type Ca, issue } from '@trireme/pki';
import { createWatchFrameReader } from '@trireme/schema';
import type { Lease } from '@trireme/schema/types/coordination/v1';
import type { Node } from '@trireme/schema/types/core/v1';
import { now } from '../load/closed-loops.ts';
import type { Endpoint } from '../load/connection.ts';
import type { Histogram } from '../load/histogram.ts';
import { sendAll } from '../run/administrator.ts';
import type { ObjectHead } from './object-heads.ts';
import {
  addressOf,
  appOf,
  leaseOf,
  microTime,
  nodeOf,
  proxyBinding,
  readyConditions,
  runningStatus,
} from './objects.ts';
import { type Answer, describeAnswer, objectOf, ProtobufClient, pause } from './protobuf-client.ts';
import { reflect } from './reflect.ts';

const leases = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases';
const renewMs = 10_000;
/** The jitter of a kubelet's renewals. */
const renewJitter = 0.04;
const watchesOfNode = 3;

/** Nodes without containers, and their administrator. */
export class Fleet {
  readonly counts = {
    ...{ nodes: 0, started: 0, evicted: 0, turnedNotReady: 0 },
    ...{ failedWrites: 0, retries: 0, openWatches: 0, lists: 0, events: 0 },
  };
  /** Each gets the time that a renewal of a Lease took, with its retries. */
  readonly renewals = new Set<Histogram>();
  readonly notReady = new Set<string>();
  lastFailedWrite = '';
  failure: Error | undefined;
  readonly #endpoint: Endpoint;
  readonly #clients: ProtobufClient[] = [];
  readonly #administrator: ProtobufClient;
  #seesNodes = false;

  constructor(administrator: Endpoint) {
    this.#endpoint = administrator;
    this.#administrator = this.#connect(administrator);
  }

  /** True if the watches of all nodes and the administrator's watch of Node objects are open. */
  get isWatching(): boolean {
    return this.counts.openWatches === this.counts.nodes * watchesOfNode && this.#seesNodes;
  }

  async join(ca: Ca, nodes: number): Promise<void> {
    await this.#administrator.create('/apis/rbac.authorization.k8s.io/v1/clusterrolebindings', proxyBinding);
    this.#run(this.#followNodes());
    await sendAll(nodes, (index) => this.#startNode(ca, index), 4);
  }

  /** Every fourth Deployment has a Service. */
  async deploy(index: number, pods: number): Promise<void> {
    const { service, deployment } = appOf(index, pods);
    if (index % 4 === 0) await this.#administrator.create('/api/v1/namespaces/default/services', service);
    await this.#administrator.create('/apis/apps/v1/namespaces/default/deployments', deployment);
  }

  /** The stored Events of the workloads. A side that drops some saves CPU. */
  async countEvents(): Promise<number> {
    const answer = await this.#administrator.send({ method: 'GET', path: '/api/v1/namespaces/default/events?limit=1' });
    if (answer.status !== 200) throw new Error(`count the Events: ${describeAnswer(answer)}`);
    const { items = [], metadata } = objectOf<{ items?: unknown[]; metadata: { remainingItemCount?: number } }>(
      answer.body,
    );
    return items.length + (metadata.remainingItemCount ?? 0);
  }

  close(): void {
    for (const client of this.#clients) client.close();
  }

  async #startNode(ca: Ca, index: number): Promise<void> {
    const name = `node-${index}`;
    const subject = { commonName: `system:node:${name}`, organizations: ['system:nodes'] };
    const issued = await issue(ca, { subject, usages: ['client'], validDays: 30, nowMs: Date.now() });
    const tls = { ca: ca.certificatePem, cert: issued.certificatePem, key: issued.privateKeyPem };
    if (this.#administrator.isClosed) throw new Error(`start ${name}: the load is over`);
    const client = this.#connect({ ...this.#endpoint, tls });
    await client.create('/api/v1/nodes', nodeOf(name, index));
    const lease = objectOf<Lease>((await client.create(leases, leaseOf(name))).body);
    this.#run(this.#renew(client, lease));
    this.#run(this.#runPods(client, name, index));
    for (const path of ['/api/v1/services?', '/apis/discovery.k8s.io/v1/endpointslices?'])
      this.#run(reflect({ client, path, counts: this.counts }));
    this.counts.nodes += 1;
  }

  async #renew(client: ProtobufClient, first: Lease): Promise<void> {
    const { name } = first.metadata;
    const path = `${leases}/${name}`;
    let lease = first;
    for (
      await pause(Math.random() * renewMs);
      !client.isClosed;
      await pause(renewMs * (1 + renewJitter * Math.random()))
    ) {
      const startMs = now();
      for (let failures = 0; !client.isClosed; failures++) {
        const body = { ...lease, spec: { ...lease.spec, renewTime: microTime() } };
        const written = await this.#write(client, 'PUT', path, body);
        const read = written.status === 409 ? await client.send({ method: 'GET', path }) : written;
        if (read.status === 200) lease = objectOf(read.body);
        if (written.status === 200) break;
        await pause(Math.min(7000, 200 * 2 ** failures));
      }
      for (const histogram of this.renewals) histogram.record(now() - startMs);
      if (this.notReady.has(name))
        await this.#write(client, 'PATCH', `/api/v1/nodes/${name}/status`, {
          status: { conditions: readyConditions() },
        });
    }
  }

  #runPods(client: ProtobufClient, nodeName: string, index: number): Promise<void> {
    const { counts } = this;
    const running = new Set<string>();
    let starts = Promise.resolve();
    const start = async (name: string, host: number): Promise<void> => {
      const body = { status: runningStatus(addressOf(index, host)) };
      for (; running.has(name) && !client.isClosed; await pause(1000)) {
        const { status } = await this.#write(client, 'PATCH', `/api/v1/namespaces/default/pods/${name}/status`, body);
        if (status !== 200) continue;
        counts.started += 1;
        return;
      }
    };
    const lose = (name: string): void => {
      if (running.delete(name)) counts.evicted += 1;
    };
    const onEvent = (type: string, { name, isDeleting }: ObjectHead): void => {
      if (type === 'DELETED' || isDeleting) lose(name);
      else if (!running.has(name)) {
        const host = running.add(name).size + 1;
        // A kubelet sends one status at a time.
        starts = starts.then(() => start(name, host));
      }
    };
    const onList = (items: readonly ObjectHead[]): void => {
      for (const name of running) if (!items.some((item) => item.name === name)) lose(name);
      for (const item of items) onEvent('ADDED', item);
    };
    const path = `/api/v1/pods?fieldSelector=spec.nodeName%3D${nodeName}&`;
    return reflect({ client, path, counts, listener: { onList, onEvent } });
  }

  /** A node stays NotReady until this watch has seen it, so a gap in the watch hides none. */
  async #followNodes(): Promise<void> {
    const client = this.#administrator;
    for (; !client.isClosed; await pause(1000)) {
      const frames = createWatchFrameReader();
      await client.send({
        method: 'GET',
        path: '/api/v1/nodes?watch=true&resourceVersion=0',
        onOpen: () => {
          this.#seesNodes = true;
        },
        onPart: (part) => {
          for (const { type, object } of frames.push(part)) if (type !== 'ERROR') this.#noteNode(objectOf(object));
        },
      });
      this.#seesNodes = false;
    }
  }

  #noteNode({ metadata: { name }, status }: Node): void {
    if (status?.conditions?.some((each) => each.type === 'Ready' && each.status === 'True')) this.notReady.delete(name);
    else if (!this.notReady.has(name)) {
      this.notReady.add(name);
      this.counts.turnedNotReady += 1;
    }
  }

  async #write(client: ProtobufClient, method: 'PUT' | 'PATCH', path: string, body: object): Promise<Answer> {
    const answer = await client.send({ method, path, body });
    if (answer.status === 200) return answer;
    this.counts.failedWrites += 1;
    this.lastFailedWrite = `${method} ${path}: ${describeAnswer(answer)}`;
    return answer;
  }

  #connect(endpoint: Endpoint): ProtobufClient {
    const client = new ProtobufClient(endpoint, () => void this.counts.retries++);
    this.#clients.push(client);
    return client;
  }

  #run(task: Promise<void>): void {
    task.catch((error: Error) => {
      this.failure ??= error;
    });
  }
}

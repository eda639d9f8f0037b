import { type ApiJob, watchNamespaces } from './api-jobs.ts';
import { clientHeaders, originOf, podOf } from './api-requests.ts';
import { ask } from './ask.ts';
import { connectAll } from './closed-loops.ts';
import { type Call, type Connection, connectGrpc, type Endpoint } from './connection.ts';
import { writeDigits } from './etcd-requests.ts';
import { Histogram } from './histogram.ts';
import type { JobResult } from './jobs.ts';
import { meetPartner } from './partner.ts';
import { createRequestTemplate, type Template } from './template.ts';
import { type Counts, measureWindow, sleep, until } from './window.ts';

type WatchJob = Extract<ApiJob, { type: 'api-watch' }>;

const mark = Buffer.from('"tick":"tick-');
const digits = 8;
const limitMs = 60_000;

class FanRun implements Counts {
  readonly latency = new Histogram();
  readonly sentMs: number[] = [];
  errors = 0;
  counting = false;
  stopping = false;
  created = 0;
  written = 0;
  delivered = 0;
  failure: Error | undefined;
  /** False if writes that one watcher sees can overtake each other. */
  isOrdered = true;

  fail(problem: string): void {
    if (!this.stopping) this.failure ??= new Error(problem);
  }
}

/** Watches the pods of a namespace. Its events show the writes to it once each, in order. */
class Watcher implements Call {
  readonly isPlain = true;
  readonly template: Template;
  readonly #run: FanRun;
  readonly #seen = new Set<number>();
  #last: number;
  #rest = Buffer.alloc(0);

  constructor(run: FanRun, endpoint: Endpoint, index: number) {
    this.#run = run;
    this.#last = index === 0 ? 0 : index - watchNamespaces.length;
    this.template = createRequestTemplate({
      ...originOf(endpoint),
      method: 'GET',
      // Its first event shows the pod as it is, which tells that the watch has started.
      path: `/api/v1/namespaces/${watchNamespaces[index]}/pods?watch=1&resourceVersion=0&timeoutSeconds=600`,
      headers: { accept: 'application/json', ...clientHeaders },
    });
  }

  fill(): void {
    // All requests of a watcher are equal.
  }

  onMessage(chunk: Buffer, start: number, end: number, nowMs: number): void {
    const part = chunk.subarray(start, end);
    const bytes = this.#rest.length > 0 ? Buffer.concat([this.#rest, part]) : part;
    let from = 0;
    for (let at = bytes.indexOf(mark); at >= 0; at = bytes.indexOf(mark, from)) {
      const numberAt = at + mark.length;
      if (numberAt + digits > bytes.length) break;
      from = numberAt + digits;
      this.#event(Number(bytes.toString('latin1', numberAt, from)), nowMs);
    }
    // A mark may continue in the next part.
    this.#rest = Buffer.from(bytes.subarray(Math.max(from, bytes.length - mark.length - digits)));
  }

  #event(sequence: number, nowMs: number): void {
    const run = this.#run;
    if (sequence === 0) {
      run.created += 1;
      return;
    }
    const expected = this.#last + watchNamespaces.length;
    if (run.isOrdered && sequence !== expected) run.fail(`a watcher saw change ${sequence} instead of ${expected}`);
    if (this.#seen.has(sequence)) run.fail(`a watcher saw change ${sequence} twice`);
    this.#seen.add(sequence);
    this.#last = sequence;
    run.delivered += 1;
    if (run.counting) run.latency.record(nowMs - (run.sentMs[sequence] ?? nowMs));
  }

  onEnd(status: number, message: string): void {
    this.#run.fail(`a watch ended with status ${status}: ${message}`);
  }
}

/** Creates a pod in each namespace, then changes one after the other. */
class Writer implements Call {
  readonly isPlain = true;
  template: Template;
  answered = 0;
  readonly #run: FanRun;
  readonly #connection: Connection;
  readonly #patches: readonly Template[];

  constructor(run: FanRun, connection: Connection, endpoint: Endpoint) {
    this.#run = run;
    this.#connection = connection;
    const body = Buffer.from('{"metadata":{"annotations":{"tick":"tick-00000000"}}}');
    const headers = {
      accept: 'application/json',
      'content-type': 'application/merge-patch+json',
      ...clientHeaders,
    };
    this.#patches = watchNamespaces.map((namespace) => {
      const path = `/api/v1/namespaces/${namespace}/pods/watched`;
      return createRequestTemplate({ ...originOf(endpoint), method: 'PATCH', path, headers, body });
    });
    this.template = this.#patches[0] as Template;
  }

  write(): void {
    const run = this.#run;
    run.written += 1;
    this.template = this.#patches[run.written % watchNamespaces.length] as Template;
    run.sentMs[run.written] = performance.now();
    this.#connection.start(this);
    this.#connection.flush();
  }

  fill(out: Buffer, messageAt: number): void {
    writeDigits(
      out,
      messageAt + this.template.bytes.indexOf('tick-0') - this.template.messageAt + 5,
      this.#run.written,
    );
  }

  onMessage(): void {
    // The watchers report the result.
  }

  onEnd(status: number, message: string): void {
    this.answered += 1;
    if (status !== 200) this.#run.fail(`a write failed with status ${status}: ${message}`);
  }
}

/** Many watchers, each on its own connection, and one client that writes. An operation is one delivery. */
export async function runApiWatch(job: WatchJob): Promise<JobResult> {
  const run = new FanRun();
  const [first] = job.endpoints;
  if (!first) throw new Error('watch: there is no member');
  const connection = await connectGrpc(first, () => performance.now());
  const all = [connection];
  let timer: NodeJS.Timeout | undefined;
  try {
    await createPods(connection, first);
    const connected = await connectAll(job.endpoints, job.watchers, job.watchers);
    all.push(...connected.map((each) => each.connection));
    for (const [index, lane] of connected.entries()) {
      lane.connection.start(new Watcher(run, lane.endpoint, job.isBurst ? 0 : index % watchNamespaces.length));
      lane.connection.flush();
    }
    await until(() => run.created === job.watchers, limitMs, run, `start ${job.watchers} watches`);
    if (job.isBurst) return await burst(job, run, connection, first);
    const writer = new Writer(run, connection, first);
    timer = setInterval(() => writer.write(), 1000 / job.writesPerSecond);
    const measurement = await measureWindow(job, job, run);
    clearInterval(timer);
    const expected = expectedDeliveries(job.watchers, run.written);
    await until(() => run.delivered === expected, limitMs, run, `deliver ${expected} events`);
    return { measurement };
  } finally {
    clearInterval(timer);
    run.stopping = true;
    for (const each of all) each.close();
  }
}

/** Creates pods at the job's rate, without waiting for answers. The measurement ends with the last delivery. */
async function burst(job: WatchJob, run: FanRun, connection: Connection, endpoint: Endpoint): Promise<JobResult> {
  const writes = Math.ceil((job.measureMs / 1000) * job.writesPerSecond);
  const path = `/api/v1/namespaces/${watchNamespaces[0]}/pods`;
  const create = async (sequence: number): Promise<void> => {
    await sleep((sequence * 1000) / job.writesPerSecond);
    run.sentMs[sequence] = performance.now();
    const status = await ask(connection, endpoint, 'POST', path, podOf(`burst-${sequence}`, sequence)).catch(String);
    if (status !== 201) run.fail(`a write failed with ${status}`);
  };
  run.isOrdered = false;
  await meetPartner(job.partners);
  for (let sequence = 1; sequence <= writes; sequence++) void create(sequence);
  const measureMs = job.measureMs + 2 * limitMs;
  const delivered = until(() => run.delivered === writes * job.watchers, measureMs, run, `deliver ${writes} pods`);
  const [measurement] = await Promise.all([
    measureWindow({ warmMs: 0, measureMs, until: delivered }, job, run),
    delivered,
  ]);
  return { measurement };
}

/** Writes are dealt to the namespaces in turn, and so are watchers. */
function expectedDeliveries(watchers: number, writes: number): number {
  const shareOf = (total: number, index: number): number =>
    Math.floor((total + watchNamespaces.length - 1 - index) / watchNamespaces.length);
  // Write 1 goes to namespace 1, so namespace 0 is the last of a round.
  return watchNamespaces.reduce(
    (sum, _, index) =>
      sum + shareOf(watchers, index) * shareOf(writes, (index + watchNamespaces.length - 1) % watchNamespaces.length),
    0,
  );
}

async function createPods(connection: Connection, endpoint: Endpoint): Promise<void> {
  for (const namespace of watchNamespaces) {
    const pods = `/api/v1/namespaces/${namespace}/pods`;
    await ask(connection, endpoint, 'DELETE', pods);
    const status = await ask(connection, endpoint, 'POST', pods, podOf('watched'));
    if (status !== 201) throw new Error(`create the pod of ${namespace}: status ${status}`);
  }
}

import type { ApiJob, ApiLoopWorkload } from './api-jobs.ts';
import { ListClient, PodClient, RequestRun } from './api-loops.ts';
import { connectAll } from './closed-loops.ts';
import type { Connection } from './connection.ts';
import type { JobResult } from './jobs.ts';
import { meetPartner } from './partner.ts';
import { drain, measureWindow, sleep } from './window.ts';

type LoopsJob = Extract<ApiJob, { type: 'api-loops' }>;
type FillJob = Extract<ApiJob, { type: 'api-fill' }>;

const drainMs = 60_000;
/** The checkpoints and the history of the creations must not count for the deletions. */
const backgroundWorkMs = 2000;
/** Clients that create and delete the objects of a measurement before and after it. */
const helperClients = 30;

/** Runs clients in closed loops for a while. Objects that are created for the measurement are deleted after it. */
export async function runApiLoops(job: LoopsJob): Promise<JobResult> {
  const prefix = `m${Date.now().toString(36)}-`;
  if (job.work !== 'create' && job.work !== 'delete') return measure(job, new RequestRun({ below: job.pods }));
  const { endpoints, deletions } = job;
  if (job.work === 'create') {
    const run = new RequestRun({ from: 0, prefix });
    const result = await measure(job, run);
    await forEach(endpoints, 'delete', new RequestRun({ from: 0, to: run.nextNumber, prefix }));
    return result;
  }
  await forEach(endpoints, 'create', new RequestRun({ from: 0, to: deletions, prefix }));
  await sleep(backgroundWorkMs);
  const run = new RequestRun({ from: 0, to: deletions, prefix });
  const result = await measure({ ...job, warmMs: 0 }, run);
  await forEach(endpoints, 'delete', new RequestRun({ from: run.nextNumber, to: deletions, prefix }));
  return result;
}

export async function runApiFill({ endpoints, resource, from, to }: FillJob): Promise<JobResult> {
  const startMs = performance.now();
  await forEach(endpoints, resource === 'pods' ? 'create' : 'create-config-map', new RequestRun({ from, to }));
  return { elapsedMs: performance.now() - startMs };
}

async function measure(job: LoopsJob, run: RequestRun): Promise<JobResult> {
  const connections = await start(job, run, job.work, job.clients);
  try {
    const measurement = await measureWindow({ ...job, until: run.exhausted }, job, run);
    run.stopping = true;
    await drain(connections, drainMs);
    if (run.failure) throw run.failure;
    if (measurement.operations === 0)
      throw new Error(`no request was answered. ${run.firstError || 'Nor did any fail.'}`);
    return { measurement: { ...measurement, errors: run.errors } };
  } finally {
    for (const connection of connections) connection.close();
  }
}

/** Makes one request for each number of the run. */
async function forEach(
  endpoints: LoopsJob['endpoints'],
  work: 'create' | 'delete' | 'create-config-map',
  run: RequestRun,
): Promise<void> {
  const connections = await start({ endpoints }, run, work, helperClients);
  try {
    await drain(connections, 600_000);
    if (run.failure) throw run.failure;
    if (run.errors > 0) throw new Error(`${work}: ${run.errors} requests failed, the first with ${run.firstError}`);
  } finally {
    run.stopping = true;
    for (const connection of connections) connection.close();
  }
}

async function start(
  { endpoints, partners }: Pick<LoopsJob, 'endpoints' | 'partners'>,
  run: RequestRun,
  work: ApiLoopWorkload | 'create-config-map',
  clients: number,
): Promise<Connection[]> {
  const connected = await connectAll(endpoints, clients);
  await meetPartner(partners);
  for (const { connection, endpoint } of connected) {
    const client = work.startsWith('list-')
      ? new ListClient(run, connection, endpoint, work as 'list-json')
      : new PodClient(run, connection, endpoint, work as 'get');
    client.next();
    connection.flush();
  }
  return connected.map(({ connection }) => connection);
}

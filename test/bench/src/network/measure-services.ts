import { mustRun } from '@trireme/adapter-system';
import { childrenCpuUs, cpuUs, rssMb } from '../load/process-sample.ts';
import { type Measurement, sleep } from '../load/window.ts';
import { type Figure, type Row, rowOf, spreadOf } from '../report/report.ts';
import type { Child } from '../run/processes.ts';
import { settle } from '../run/session.ts';
import type { NodeJob, Results } from './node-job.ts';
import { askEndpoint, clusterIpOf, createPodAddresses, createService, replaceEndpoints } from './services.ts';
import type { Testbed } from './testbed.ts';
import { until } from './until.ts';
import { runWrk } from './wrk.ts';

const clients = 10;
const changesPerSecond = 100;
/** kube-proxy delays a change that follows another within a second. */
const changePauseMs = 1100;

const figureNames = [
  ['startMs', 'start to traffic', 'ms'],
  ['idleMb', 'memory of the idle proxy', 'MB'],
  ['changeMs', 'endpoint to traffic', 'ms'],
  ['changeCpuUs', `CPU at ${changesPerSecond} changes a second`, 'us/change'],
] as const;

type Samples = Record<(typeof figureNames)[number][0], number[]> & { readonly connections: Measurement[] };

interface Scene extends Testbed, Pick<NodeJob, 'seconds' | 'rounds'> {
  /** The number of Services. */
  readonly size: number;
  nextAddress(): string;
}

/** Grows the cluster to each size, and runs one proxy after the other on it. */
export async function measureServices(testbed: Testbed, job: NodeJob, say: (line: string) => void): Promise<Results> {
  const { kubeProxy, seconds, rounds } = job;
  const rows: Row[] = [];
  const figures: Figure[] = [];
  const nextAddress = createPodAddresses();
  let created = 0;
  for (const size of job.services) {
    say(`creating ${size} Services`);
    const create = async (): Promise<void> => {
      while (created < size) {
        const index = created++;
        await createService(testbed.client, `s${index}`, clusterIpOf(index), [nextAddress(), nextAddress()]);
      }
    };
    await Promise.all(Array.from({ length: clients }, create));
    const scene = { ...testbed, size, seconds, rounds, nextAddress };
    say(`${size} Services: ours`);
    const ours = await measureProxy(scene, testbed.startOurProxy);
    if (kubeProxy) say(`${size} Services: kube-proxy`);
    const peer = kubeProxy ? await measureProxy(scene, () => testbed.startKubeProxy(kubeProxy)) : undefined;
    rows.push(rowOf(`${size} Services: connections`, clients, ours.connections, peer?.connections ?? []));
    for (const [key, name, unit] of figureNames) {
      figures.push({
        name: `${size} Services: ${name}`,
        unit,
        ours: spreadOf(ours[key]),
        peer: spreadOf(peer?.[key] ?? []),
      });
    }
  }
  return { rows, figures };
}

async function measureProxy(scene: Scene, start: () => Child): Promise<Samples> {
  await mustRun('nft', ['flush', 'ruleset'], { timeoutMs: 0 });
  await mustRun('conntrack', ['-F']);
  const samples: Samples = { startMs: [], idleMb: [], changeMs: [], changeCpuUs: [], connections: [] };
  const beganMs = performance.now();
  const proxy = start();
  await until('the first rules', async () => proxy.ended !== undefined || (await askEndpoint(clusterIpOf(0))) !== '');
  if (proxy.ended !== undefined) throw new Error(`start the proxy: it ended with ${proxy.ended}`);
  samples.startMs.push(performance.now() - beganMs);
  // A proxy takes changes only when it has finished its start.
  await timeChange(scene);
  await settle(() => [proxy.pid]);
  samples.idleMb.push(rssMb(proxy.pid));
  for (let count = 0; count < 3 * scene.rounds; count++) {
    await sleep(changePauseMs);
    samples.changeMs.push(await timeChange(scene));
  }
  // A warm-up, since both proxies apply the first changes of a burst sooner than later ones.
  await cpuOfChanges(scene, proxy);
  for (let round = 0; round < scene.rounds; round++) samples.changeCpuUs.push(await cpuOfChanges(scene, proxy));
  for (let round = 0; round < scene.rounds; round++) samples.connections.push(await connect(scene, proxy));
  await proxy.stop();
  return samples;
}

async function timeChange({ client, nextAddress }: Scene): Promise<number> {
  const addresses = [nextAddress(), nextAddress()];
  const beganMs = performance.now();
  await replaceEndpoints(client, 's0', addresses);
  await until('a new endpoint', async () => addresses.includes(await askEndpoint(clusterIpOf(0))), 2);
  return performance.now() - beganMs;
}

/** Replaces one endpoint of one Service after the other. Counts until the kernel has the last change. */
async function cpuOfChanges(scene: Scene, { pid }: Child): Promise<number> {
  const usedUs = (): number => cpuUs(pid) + childrenCpuUs(pid);
  const [beforeUs, beganMs] = [usedUs(), performance.now()];
  const changes = scene.seconds * changesPerSecond;
  const write = async (first: number): Promise<void> => {
    for (let index = first; index < changes; index += clients) {
      await sleep(Math.max(0, beganMs + (index * 1000) / changesPerSecond - performance.now()));
      await replaceEndpoints(scene.client, `s${index % scene.size}`, [scene.nextAddress()]);
    }
  };
  await Promise.all(Array.from({ length: clients }, (_, first) => write(first)));
  await timeChange(scene);
  await settle(() => [pid]);
  return (usedUs() - beforeUs) / changes;
}

async function connect({ size, seconds, endpoints }: Scene, proxy: Child): Promise<Measurement> {
  const url = `http://${clusterIpOf(size - 1)}/`;
  const done = await runWrk({ url, clients, seconds, header: 'Connection: close', pids: [endpoints.pid] });
  const cpuUsPerOp = done.cpuUsPerOp + (done.generatorCpu * 1e6) / done.opsPerSecond;
  return { ...done, cpuUsPerOp, rssMb: rssMb(proxy.pid), rssSumMb: rssMb(proxy.pid) };
}

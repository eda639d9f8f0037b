import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { messageOf } from '@trireme/base';
import { benchApi } from './api/bench-api.ts';
import { type ApiBenchOptions, apiWorkloads, fullApiSize, quickApiSize } from './api/options.ts';
import { benchControllers, controllerWorkloads } from './controllers/bench-controllers.ts';
import { benchFleet, type FleetOptions } from './fleet/bench-fleet.ts';
import { fleetWorkloads } from './fleet/measure-fleet.ts';
import { fullNetworkSize, type NetworkBenchOptions, networkWorkloads, quickNetworkSize } from './network/options.ts';
import { printReport } from './report/print.ts';
import { isWhole, type Report } from './report/report.ts';
import { describeProfiles } from './run/profile.ts';
import { prepareRelease, type Release } from './run/release.ts';
import { benchScheduler } from './scheduler/bench-scheduler.ts';
import { schedulerWorkloads } from './scheduler/workloads.ts';
import { benchStore } from './store/bench-store.ts';
import { fullSize, quickSize, type StoreBenchOptions, storeWorkloads } from './store/options.ts';

type CommonSize = Pick<ApiBenchOptions, 'only' | 'clients' | 'seconds' | 'warmSeconds' | 'rounds' | 'watchers'>;

const usage = `Measures Trireme beside its alternatives, in one run on one machine.

Usage: npm run bench -- store [options]
       npm run bench -- api [options]
       npm run bench -- fleet [--quick] [--nodes N,...] [--pods N,...] [--only WORKLOAD,...] [--peer DIRECTORY | --alone | --against CLONE] [--json FILE] [--profile PATH]
       npm run bench -- history [--quick] [--members 1|3] [--pods N] [--rounds R] [--profile PATH] [--dir PATH]
       npm run bench -- scheduler [--quick] [--only WORKLOAD,...] [--pods N] [--peer DIRECTORY] [--json FILE] [--profile PATH]
       npm run bench -- controllers [--quick] [--only WORKLOAD,...] [--rounds R] [--against CLONE] [--json FILE] [--profile PATH]
       npm run bench -- pods [--rounds N] [--json FILE]
       npm run bench -- network [--quick] [--json FILE] [--peer DIRECTORY] [--only WORKLOAD] [--services N,...] [--threads N]
       npm run bench -- http1 [--quick] [--clients N,...] [--seconds S] [--rounds R] [--json FILE]
       npm run bench -- overload [--seconds S] [--pods N] [--dir PATH]
       npm run bench -- rest [--seconds S] [--dir PATH]
       npm run bench -- floors [--seconds S] [--dir PATH]
       npm run bench -- generator [--seconds S] [--clients N,...]

  store       our three members beside a three-member etcd
  api         our three members beside three kube-apiservers on etcd
  fleet       one server under 1,000 nodes with a connection each, beside etcd and upstream's three programs
  history     writes to our three members, beside three that keep no history
  scheduler   our scheduler beside kube-scheduler, with 5,000 nodes on the same API server
  controllers large Deployments, the deletion of a full namespace, a thousand simulated nodes
  pods        the start of a pod in a cluster of ours, beside containerd alone (needs what ./trireme up needs for containers)
  network     a node's proxy beside kube-proxy, and its Ingress beside nginx and Traefik (needs root, nginx and wrk)
  http1       the Ingress beside a reverse proxy on node:http (needs wrk)
  overload    one member with twice the requests that it can handle: memory, health checks, leases, lost writes
  rest        one member and one real node without work: memory and CPU of each process, and the start of a member (needs root)
  floors      the CPU time that Node.js itself needs for the other benchmarks
  generator   the load generator against a server that does nothing: what it can measure at most

  --quick          short: one round of one second, 10,000 keys; for fleet, scheduler and controllers a tenth of the size
  --json FILE      write the report as JSON too
  --etcd PATH      the etcd to measure against (default: 3.7.3 built with Go; else the one on PATH, else Debian's)
  --peer DIRECTORY    has etcd and the programs of Kubernetes (default: built with Go; else ours alone)
  --alone          in place of --peer: measure only ours
  --against CLONE  for store, api, fleet and controllers: the peer is Trireme as that clone has it
  --only WORKLOAD,...
                   store: ${storeWorkloads.join(', ')}
                   api: ${apiWorkloads.join(', ')}
                   fleet: ${fleetWorkloads.join(', ')}
                   scheduler: ${schedulerWorkloads.join(', ')}
                   controllers: ${controllerWorkloads.join(', ')}
                   network: ${networkWorkloads.join(', ')}
  --clients N,...  default 1,10,100,1000; for api 1,10,100
  --seconds S      how long each measurement counts
  --rounds R       how often the sides alternate
  --keys N         how many keys there are, at least 200
  --pods N         how many pods there are
  --nodes N,...    for fleet: the sizes, each with its number of --pods (default: ten for each node)
  --members N      for history: 1 or 3 (default) on each side
  --services N,... how many Services there are (default 10,1000,10000)
  --threads N      how many threads serve the Ingress, on each side (default 1)
  --watchers N     how many watchers see every put of that workload
  --profile PATH   leave CPU profiles of our members there, and say which functions took most
  --dir PATH       where members keep their data (default: the directory for temporary files)

Examples:
  npm run bench -- store --quick
  npm run bench -- store --only put,get --clients 100 --json put-and-get.json`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    quick: { type: 'boolean', default: false },
    json: { type: 'string' },
    etcd: { type: 'string' },
    against: { type: 'string' },
    peer: { type: 'string' },
    alone: { type: 'boolean', default: false },
    nodes: { type: 'string' },
    pods: { type: 'string' },
    members: { type: 'string', default: '3' },
    only: { type: 'string' },
    clients: { type: 'string' },
    seconds: { type: 'string' },
    rounds: { type: 'string' },
    keys: { type: 'string' },
    watchers: { type: 'string' },
    threads: { type: 'string' },
    services: { type: 'string' },
    dir: { type: 'string' },
    profile: { type: 'string' },
    help: { type: 'boolean', short: 'h', default: false },
  },
});

const scale = values.quick ? 0.1 : 1;
const peer = values.alone ? 'none' : values.peer;
const say = (line: string): void => void process.stderr.write(`${line}\n`);

/** Each returns its report; undefined if there is no peer to measure against. */
const benchmarks: Readonly<Record<string, () => Promise<Report | undefined>>> = {
  network: async () => (await import('./network/bench-network.ts')).benchNetwork(networkOptions(), say),
  http1: async () => (await import('./http1/bench-http1.ts')).benchHttp1(networkOptions(), say),
  store: () => benchStore({ ...storeOptions(), against: against() }, say),
  api: () => benchApi({ ...apiOptions(), against: against() }, say),
  fleet: () => benchFleet(fleetOptions(), say),
  scheduler: () => benchScheduler({ ...runOptions(schedulerWorkloads), scale, pods: number('pods'), peer }, say),
  controllers: () =>
    benchControllers(
      { ...runOptions(controllerWorkloads), scale, rounds: number('rounds') ?? 1, against: against() },
      say,
    ),
  pods: async () => (await import('./pods/bench-pods.ts')).benchPods({ rounds: number('rounds') ?? 20 }, say),
};

try {
  process.exitCode = await main(positionals[0]);
} catch (error) {
  say(`bench: ${messageOf(error)}`);
  process.exitCode = 1;
}

async function main(benchmark: string | undefined): Promise<number> {
  if (values.help || benchmark === undefined) {
    console.log(usage);
    return values.help ? 0 : 2;
  }
  if (values.against !== undefined && !['store', 'api', 'fleet', 'controllers'].includes(benchmark))
    throw new Error(`--against: ${benchmark} cannot measure another clone`);
  if (benchmark === 'generator') {
    const { benchGenerator } = await import('./generator/bench-generator.ts');
    const lines = await benchGenerator(
      { clients: numbers('clients') ?? fullSize.clients, seconds: number('seconds') ?? 2 },
      say,
    );
    console.log(lines.join('\n'));
    return 0;
  }
  if (benchmark === 'overload') {
    const { benchOverload } = await import('./overload/bench-overload.ts');
    const size = {
      seconds: number('seconds') ?? 600,
      pods: number('pods') ?? 10_000,
      directory: values.dir ?? tmpdir(),
    };
    const { lines, passed } = await benchOverload(size, say);
    console.log(lines.join('\n'));
    return passed ? 0 : 1;
  }
  if (benchmark === 'rest') {
    const { benchRest } = await import('./rest/bench-rest.ts');
    const lines = await benchRest({ seconds: number('seconds') ?? 100, directory: values.dir ?? tmpdir() }, say);
    console.log(lines.join('\n'));
    return 0;
  }
  if (benchmark === 'floors') {
    const { benchFloors } = await import('./floors/bench-floors.ts');
    console.log((await benchFloors({ seconds: number('seconds') ?? 4, directory: values.dir ?? tmpdir() })).join('\n'));
    return 0;
  }
  if (benchmark === 'history') return await runHistory();
  const run = benchmarks[benchmark];
  if (!run) {
    const names = [...Object.keys(benchmarks), 'history', 'overload', 'rest', 'floors', 'generator'].join(', ');
    throw new Error(`there is no benchmark "${benchmark}"; there are: ${names}`);
  }
  const report = await run();
  if (!report) {
    console.log(
      'SKIPPED: no etcd was found, so nothing was measured. Install Go or etcd-server, or name one by --etcd.',
    );
    return 3;
  }
  if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify(report, null, 2)}\n`);
  console.log(printReport(report));
  if (values.profile !== undefined) console.log(['', ...describeProfiles(values.profile)].join('\n'));
  return isWhole(report) ? 0 : 1;
}

async function runHistory(): Promise<number> {
  const { benchHistory } = await import('./history/bench-history.ts');
  const members = Number(values.members);
  if (members !== 1 && members !== 3) throw new Error(`--members: "${values.members}" is neither 1 nor 3`);
  const size = {
    pods: number('pods') ?? (values.quick ? 1000 : 5000),
    rounds: number('rounds') ?? (values.quick ? 3 : 5),
  };
  const { lines, passed } = await benchHistory({ ...runOptions([]), ...size, members }, say);
  console.log([...lines, ...(values.profile === undefined ? [] : describeProfiles(values.profile))].join('\n'));
  return passed ? 0 : 1;
}

function networkOptions(): NetworkBenchOptions {
  const size = values.quick ? quickNetworkSize : fullNetworkSize;
  const services = numbers('services') ?? size.services;
  const common = commonOptions({ ...size, warmSeconds: 0, watchers: 0 }, networkWorkloads);
  return {
    ...common,
    services: services.toSorted((a, b) => a - b),
    threads: number('threads') ?? 1,
    peer,
  };
}

function fleetOptions(): FleetOptions {
  const [counts = [1000 * scale], pods] = [numbers('nodes'), numbers('pods')];
  if (pods && pods.length !== counts.length) throw new Error('--pods: give as many numbers as for --nodes');
  const sizes = counts.map((nodes, index) => ({ nodes, pods: pods?.[index] ?? nodes * 10 }));
  return { ...runOptions(fleetWorkloads), sizes, scale, peer, against: against() };
}

function storeOptions(): StoreBenchOptions {
  const size = values.quick ? quickSize : fullSize;
  return { ...size, ...commonOptions(size, storeWorkloads), keys: number('keys') ?? size.keys, etcd: values.etcd };
}

function apiOptions(): ApiBenchOptions {
  const size = values.quick ? quickApiSize : fullApiSize;
  return { ...size, ...commonOptions(size, apiWorkloads), pods: number('pods') ?? size.pods, peer };
}

/** The options that all comparisons with a peer have. */
function commonOptions<Workload extends string>(
  size: Omit<CommonSize, 'only'> & { readonly only: readonly Workload[] },
  workloads: readonly Workload[],
) {
  const seconds = number('seconds') ?? size.seconds;
  return {
    ...runOptions(workloads, size.only),
    clients: numbers('clients') ?? size.clients,
    seconds,
    warmSeconds: Math.min(size.warmSeconds, seconds),
    rounds: number('rounds') ?? size.rounds,
    watchers: number('watchers') ?? size.watchers,
  };
}

/** Which workloads run, and where their files go. */
function runOptions<Workload extends string>(workloads: readonly Workload[], byDefault = workloads) {
  const only = values.only?.split(',').map((work) => {
    const known = workloads.find((each) => each === work);
    if (known === undefined)
      throw new Error(`--only: there is no workload "${work}"; there are: ${workloads.join(', ')}`);
    return known;
  });
  return {
    only: only ?? byDefault,
    profile: values.profile === undefined ? undefined : resolve(values.profile),
    directory: values.dir ?? tmpdir(),
  };
}

function against(): Release | undefined {
  return values.against === undefined ? undefined : prepareRelease(values.against);
}

function numbers(name: 'clients' | 'services' | 'nodes' | 'pods'): number[] | undefined {
  return values[name]?.split(',').map((text) => positive(name, text));
}

function number(name: 'pods' | 'seconds' | 'rounds' | 'keys' | 'watchers' | 'threads'): number | undefined {
  const text = values[name];
  return text === undefined ? undefined : positive(name, text);
}

function positive(name: string, text: string): number {
  const value = Number(text);
  if (!(value > 0)) throw new Error(`--${name}: "${text}" is no positive number`);
  return value;
}

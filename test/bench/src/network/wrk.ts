import { mustRun } from '@trireme/adapter-system';
import { childrenCpuUs, rssMb, totalCpuUs } from '../load/process-sample.ts';
import type { Measurement } from '../load/window.ts';

export interface WrkLoad {
  readonly url: string;
  readonly clients: number;
  readonly seconds: number;
  readonly header?: string;
  /** The processes whose CPU and memory are measured. */
  readonly pids: readonly number[];
}

const unitsMs: Readonly<Record<string, number>> = { us: 0.001, ms: 1, s: 1000 };

/** Sends HTTP/1.1 requests with wrk, because a client in Node.js is slower than nginx. */
export async function runWrk({ url, clients, seconds, header, pids }: WrkLoad): Promise<Measurement> {
  const flags = ['--latency', '-t1', `-c${clients}`, `-d${Math.ceil(seconds)}`, ...(header ? ['-H', header] : [])];
  const before = { server: totalCpuUs(pids), client: childrenCpuUs(process.pid) };
  const counts = parseWrk(await mustRun('wrk', [...flags, url], { timeoutMs: (seconds + 60) * 1000 }));
  if (totalCpuUs(pids) === before.server)
    throw new Error(`measure ${url}: another process than ${pids.join(', ')} answered`);
  return {
    ...counts,
    cpuUsPerOp: (totalCpuUs(pids) - before.server) / counts.operations,
    rssMb: Math.max(...pids.map(rssMb)),
    rssSumMb: pids.reduce((sum, pid) => sum + rssMb(pid), 0),
    generatorCpu: (childrenCpuUs(process.pid) - before.client) / 1e6 / counts.seconds,
    idleSideCpu: 0,
  };
}

/** Throws if no request got an answer. */
export function parseWrk(output: string) {
  const operations = Number(/(\d+) requests in/.exec(output)?.[1]);
  if (!(operations > 0)) throw new Error(`wrk got no answer: ${output}`);
  const opsPerSecond = Number(/Requests\/sec: +(\S+)/.exec(output)?.[1]);
  const timeAfter = (label: string): number => {
    const [, amount, unit = ''] = new RegExp(`^ +${label} +([\\d.]+)(\\w+)`, 'm').exec(output) ?? [];
    return Number(amount) * (unitsMs[unit] ?? Number.NaN);
  };
  const failures = [...output.matchAll(/(?:connect|read|write|timeout|responses:) (\d+)/g)];
  return {
    operations,
    opsPerSecond,
    seconds: operations / opsPerSecond,
    p50Ms: timeAfter('50%'),
    p99Ms: timeAfter('99%'),
    maxMs: timeAfter('Latency +\\S+ +\\S+'),
    errors: failures.reduce((sum, [, count]) => sum + Number(count), 0),
  };
}

import { execFileSync } from 'node:child_process';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { median } from '../report/report.ts';

/** The floors that need no client, each with the median of its CPU time in µs. */
export async function measureLocalFloors(): Promise<readonly (readonly [name: string, cpuUs: number])[]> {
  const keys = Array.from({ length: 20_000 }, (_, index) => `key-${index}`);
  const configMap = JSON.stringify({
    fieldsV1: Object.fromEntries(keys.map((key) => [`f:${key}`, {}])),
    data: Object.fromEntries(keys.map((key) => [key, 'x'.repeat(34)])),
  });
  return [
    ['start of a TLS server', await medianOf(startCpuUs)],
    ['parse of a ConfigMap with 20,000 keys', await medianOf(() => cpuUsOf(() => JSON.parse(configMap)))],
    ['virtual hour', await medianOf(() => cpuUsOf(passTimers))],
  ];
}

function startCpuUs(): number {
  const script = `require('node:tls').createServer().listen(0, '127.0.0.1', () => {
    const { user, system } = process.cpuUsage();
    console.log(String(user + system));
    process.exit();
  })`;
  return Number(execFileSync(process.execPath, ['-e', script], { encoding: 'utf8', env: {} }));
}

/** Three idle members and two nodes have about this many timers and messages an hour. Promises must settle after each. */
async function passTimers(): Promise<void> {
  for (let i = 0; i < 72_000; i++) await nextTurn();
}

async function cpuUsOf(work: () => unknown): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return user + system;
}

async function medianOf(measure: () => number | Promise<number>): Promise<number> {
  const values: number[] = [];
  while (values.length < 5) values.push(await measure());
  return median(values);
}

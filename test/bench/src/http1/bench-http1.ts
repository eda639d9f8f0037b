import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { freePorts } from '@trireme/programs';
import type { Measurement } from '../load/window.ts';
import type { NetworkBenchOptions } from '../network/options.ts';
import { runWrk } from '../network/wrk.ts';
import { describeEnvironment } from '../report/environment.ts';
import { type Report, type Row, rowOf } from '../report/report.ts';
import { openWorkshop } from '../run/processes.ts';

type Options = Pick<NetworkBenchOptions, 'clients' | 'seconds' | 'rounds' | 'directory'>;

const method = [
  'wrk fetches a short page over kept connections on loopback. The proxies alternate, after a round of warm-up.',
  'The peer is a minimal reverse proxy on node:http with a keep-alive agent. Compare the CPU of the proxies: all share the cores.',
];

/** Measures the HTTP/1 data path of the Ingress beside one that is built on `node:http`. */
export async function benchHttp1(options: Options, say: (line: string) => void): Promise<Report> {
  const workshop = await openWorkshop(options.directory);
  const [endpointPort = 0, ...ports] = await freePorts(3);
  const endpoint = createServer((_request, response) => response.end('hello\n'));
  try {
    const environment = describeEnvironment(workshop.directory);
    await once(endpoint.listen(endpointPort, '127.0.0.1'), 'listening');
    const sides = await Promise.all(
      (['ours', 'peer'] as const).map(async (role, index) => {
        const args = [join(import.meta.dirname, 'proxy-process.ts'), role, `${ports[index]}`, `${endpointPort}`];
        const child = workshop.run({ program: process.execPath, args }, join(workshop.directory, role), { pipe: true });
        await new Promise((resolve, reject) => {
          child.onMessage(resolve);
          child.onEnd((how) => reject(new Error(`start the proxy (${role}): ${how}`)));
        });
        return { role, pid: child.pid, url: `http://127.0.0.1:${ports[index]}/` };
      }),
    );
    const rows: Row[] = [];
    for (const clients of options.clients) {
      const seen: Record<'ours' | 'peer', Measurement[]> = { ours: [], peer: [] };
      for (let round = 0; round <= options.rounds; round++) {
        for (const { role, pid, url } of sides) {
          const measured = await runWrk({ url, pids: [pid], clients, seconds: options.seconds });
          say(`${clients} clients, round ${round}, ${role}: ${measured.cpuUsPerOp.toFixed(1)} µs of CPU per request`);
          if (round > 0) seen[role].push(measured);
        }
      }
      rows.push(rowOf('proxy HTTP/1.1', clients, seen.ours, seen.peer));
    }
    const about = { benchmark: 'http1', date: new Date().toISOString(), environment, method };
    const contenders = { ours: 'trireme', peer: 'node:http' };
    return { ...about, contenders, rows, figures: [], demands: [], failed: [], warnings: [] };
  } finally {
    await workshop.close();
    endpoint.close();
  }
}

import { once } from 'node:events';
import { join } from 'node:path';
import { connect, type TLSSocket } from 'node:tls';
import { freePorts } from '@trireme/programs';
import { preciseCpuUs } from '../load/process-sample.ts';
import { sleep } from '../load/window.ts';
import { lastLines, openWorkshop, type Workshop } from '../run/processes.ts';
import { makeCertificates } from '../store/certificates.ts';
import { type FloorPlan, type FloorWork, onMessages } from './floor-plan.ts';
import { measureLocalFloors } from './local-floors.ts';

const works: Readonly<Record<string, FloorWork>> = {
  'write of a pod': { clients: 100, requestBytes: 1700, answerBytes: 7000, storedBytes: 7000, parsesPod: true },
  'write of a pod, one client': {
    clients: 1,
    requestBytes: 1700,
    answerBytes: 7000,
    storedBytes: 7000,
    parsesPod: true,
  },
  'get of a pod': { clients: 100, requestBytes: 100, answerBytes: 7000 },
  'list of 10,000 pods': { clients: 1, requestBytes: 100, answerBytes: 1_000_000, listedPods: 10_000 },
  'watch event': { clients: 1000, requestBytes: 100, answerBytes: 7000, answersAll: true },
  'put of a key': { clients: 100, requestBytes: 350, answerBytes: 80, storedBytes: 300 },
  'get of a key': { clients: 100, requestBytes: 80, answerBytes: 350 },
  'a second at rest': { clients: 1, requestBytes: 700, answerBytes: 700, storedBytes: 700, isAtRest: true },
};

/** Measures the CPU time that Node.js itself needs for the workloads of the other benchmarks. */
export async function benchFloors({
  seconds,
  directory,
}: {
  readonly seconds: number;
  readonly directory: string;
}): Promise<readonly string[]> {
  const lines = ['| work | CPU µs |', '|---|---|'];
  for (const [name, work] of Object.entries(works)) {
    const workshop = await openWorkshop(directory);
    try {
      lines.push(`| ${name} | ${(await measure(workshop, work, seconds)).toFixed(0)} |`);
    } finally {
      await workshop.close();
    }
  }
  for (const [name, cpuUs] of await measureLocalFloors()) lines.push(`| ${name} | ${cpuUs.toFixed(0)} |`);
  return lines;
}

async function measure(workshop: Workshop, work: FloorWork, seconds: number): Promise<number> {
  const { caFile, client, members } = await makeCertificates(workshop.directory, 1, Date.now());
  const { cert = '', key = '' } = members[0]?.serving ?? {};
  const { storedBytes } = work;
  const [port = 0, ...followers] = await freePorts(storedBytes && !work.isAtRest ? 3 : 1);
  const following = { clients: 1, requestBytes: storedBytes ?? 0, answerBytes: 20, storedBytes, followers: [] };
  const pids: number[] = [];
  for (const plan of [...followers.map((each) => ({ ...following, port: each })), { ...work, port, followers }])
    pids.push(
      await startServer(workshop, {
        ...plan,
        caFile,
        cert,
        key,
        logFile: join(workshop.directory, `${plan.port}.wal`),
      }),
    );
  const sockets: TLSSocket[] = [];
  const request = Buffer.alloc(work.requestBytes);
  let answers = 0;
  while (sockets.length < work.clients) {
    const socket = connect({ host: '127.0.0.1', port, ca: client.ca }).setNoDelay(true);
    // The ticket shows that the server has finished the handshake too.
    await once(socket, 'session');
    sockets.push(socket);
    onMessages(socket, work.answerBytes, () => {
      answers++;
      if (work.isAtRest) setTimeout(() => socket.write(request), 1000);
      else if (!work.answersAll || answers % work.clients === 0) socket.write(request);
    });
  }
  for (const socket of work.answersAll ? sockets.slice(0, 1) : sockets) socket.write(request);
  await sleep(2000);
  const usedUs = (): number => pids.reduce((sum, pid) => sum + preciseCpuUs(pid), 0);
  const before = { answers, cpuUs: usedUs() };
  await sleep(seconds * 1000);
  const cpuUs = usedUs() - before.cpuUs;
  for (const socket of sockets) socket.destroy();
  if (answers === before.answers) throw new Error('measure a floor: no request was answered');
  return cpuUs / (answers - before.answers);
}

function startServer(workshop: Workshop, plan: FloorPlan): Promise<number> {
  const args = [join(import.meta.dirname, 'floor-process.ts'), JSON.stringify(plan)];
  const output = join(workshop.directory, `${plan.port}.log`);
  const child = workshop.run({ program: process.execPath, args }, output, { pipe: true });
  return new Promise((resolve, reject) => {
    child.onMessage(() => resolve(child.pid));
    child.onEnd(async (how) => reject(new Error(`start a server: it ended with ${how}: ${await lastLines(output)}`)));
  });
}

import { once } from 'node:events';
import { mkdirSync, rmSync, writeSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { dirname } from 'node:path';
import { parentPort, Worker } from 'node:worker_threads';
import { createThreadedHttpProxy, serveInWorker } from '@trireme/adapter-http-proxy';
import { thisProgram } from '@trireme/adapter-supervisor';
import {
  askWorker,
  createSystemWorld,
  metricsSocket,
  saveMemoryAtRest,
  serveMetrics,
  untilEndSignal,
} from '@trireme/adapter-system';
import { createDeferred, messageOf } from '@trireme/base';
import { checkPasswordsCommand, type HttpProxyOptions } from './http-proxy-options.ts';
import { type HttpProxyRequest, readMessages, writeMessage } from './messages.ts';

/** Serves HTTP by the last routing that a proxy sent, until a signal arrives or a proxy with another revision connects. */
export async function runHttpProxy(options: HttpProxyOptions): Promise<void> {
  const { logger } = createSystemWorld();
  const place = { host: options.nodeIp };
  if (parentPort) return serveInWorker(logger, place, parentPort);
  saveMemoryAtRest();
  const worker = {
    program: thisProgram().args.at(-1) ?? '',
    argv: [checkPasswordsCommand],
    purpose: 'check a password',
  };
  // Each runs this command again. An error of a thread ends the process, which the proxy then restarts.
  const threads = Array.from(
    { length: (options.httpThreads ?? 1) - 1 },
    () => new Worker(worker.program, { argv: process.argv.slice(2) }),
  );
  const dataPath = createThreadedHttpProxy({ logger, checkPassword: askWorker(worker) }, place, threads);
  serveMetrics(metricsSocket(options.directory, 'http'), { text: dataPath.metricsText }, logger, dataPath.evidence);
  const outdated = createDeferred<string>();
  const follow = async (socket: Socket): Promise<void> => {
    for await (const request of readMessages<HttpProxyRequest>(socket)) {
      if (request.type === 'backends') dataPath.setBackends(request.backends);
      else if (request.type === 'access-log') dataPath.logRequests(request.isOn ? writeAccessLog : undefined);
      else if (request.type === 'egress') dataPath.allowEgress(request.isOn);
      else if (request.type === 'route') {
        writeMessage(socket, { id: request.id, states: await dataPath.route(request.routing) });
      } else if (request.revision !== options.revision) return outdated.resolve('the proxy has another revision');
    }
  };
  const server = createServer((socket) => {
    follow(socket).catch((error: unknown) => {
      logger.log('warn', 'lost the connection to the proxy; the HTTP routing stays', { error: messageOf(error) });
    });
  });
  // Only this user may connect: a client of the socket decides where requests go.
  mkdirSync(dirname(options.socket), { recursive: true });
  process.umask(0o077);
  // A process that was killed leaves its socket behind.
  rmSync(options.socket, { force: true });
  await once(server.listen(options.socket), 'listening');
  const reason = await Promise.race([untilEndSignal(), outdated.promise]);
  logger.log('info', 'ending the HTTP data path', { reason });
  server.close();
  await dataPath.stop();
  process.exit();
}

/** Standard output is the log file of this process, which the proxy rotates. */
function writeAccessLog(lines: string): void {
  try {
    writeSync(1, lines);
  } catch {
    // A full disk costs lines of the log, not requests.
  }
}

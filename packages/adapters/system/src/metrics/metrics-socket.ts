import { chmodSync, mkdirSync, rmSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { dirname, join } from 'node:path';
import type { Logger } from '@trireme/ports';

const answerTimeoutMs = 1000;

/** Where a process of a member or node serves its metrics to the process that answers /metrics there. */
export function metricsSocket(directory: string, process: 'controllers' | 'http' | 'proxy'): string {
  return join(directory, 'run', `${process}.sock`);
}

/**
 * Serves metrics on a Unix socket until the process ends. A failure, such as a path that is too long for a socket, is logged: a
 * process works without its metrics.
 */
export function serveMetrics(socket: string, metrics: { text(): string | Promise<string> }, logger: Logger): void {
  const failed = (error: unknown): void => logger.log('warn', 'cannot serve metrics', { socket, error });
  const server = createServer(async (_, response) => response.end(await metrics.text()));
  server.on('error', failed);
  try {
    mkdirSync(dirname(socket), { recursive: true });
    // A process that was killed leaves its socket behind.
    rmSync(socket, { force: true });
    server.listen(socket, () => chmodSync(socket, 0o600));
  } catch (error) {
    failed(error);
  }
}

/** The metrics that a process serves on the socket; empty if it does not answer. */
export function readMetrics(socket: string): Promise<string> {
  return new Promise((resolve) => {
    const nothing = (): void => resolve('');
    const asked = request({ socketPath: socket, signal: AbortSignal.timeout(answerTimeoutMs) }, (response) => {
      response
        .setEncoding('utf8')
        .toArray()
        .then((parts) => resolve(parts.join('')), nothing);
    });
    asked.on('error', nothing).end();
  });
}

import { chmodSync, mkdirSync, rmSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { dirname, join } from 'node:path';
import type { Logger } from '@trireme/ports';

const answerTimeoutMs = 1000;
/** Users ask for evidence when a node is in trouble, and slow. */
const evidenceTimeoutMs = 3000;

/** Where a process of a member or node serves its metrics to the process that answers /metrics there. */
export function metricsSocket(directory: string, process: 'controllers' | 'http' | 'proxy'): string {
  return join(directory, 'run', `${process}.sock`);
}

/**
 * Serves metrics on a Unix socket until the process ends. A failure, such as a path that is too long for a socket, is logged: a
 * process works without its metrics. `evidence` answers `readEvidence`.
 */
export function serveMetrics(
  socket: string,
  metrics: { text(): string | Promise<string> },
  logger: Logger,
  evidence?: (subject: string) => unknown,
): void {
  const failed = (error: unknown): void => logger.log('warn', 'cannot serve metrics', { socket, error });
  const server = createServer(async ({ url = '' }, response) => {
    const subject = new URLSearchParams(url.split('?')[1]).get('evidence');
    try {
      response.end(subject === null ? await metrics.text() : JSON.stringify(await evidence?.(subject)));
    } catch (error) {
      failed(error);
      response.destroy();
    }
  });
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
  return readText(socket, '/', answerTimeoutMs);
}

/** What the process has observed about the subject. Undefined if it does not answer, or with metrics, as earlier releases do. */
export function readEvidence(socket: string, subject: string): Promise<unknown> {
  return readText(socket, `/?evidence=${encodeURIComponent(subject)}`, evidenceTimeoutMs)
    .then(JSON.parse)
    .catch(() => undefined);
}

function readText(socket: string, path: string, timeoutMs: number): Promise<string> {
  return new Promise((resolve) => {
    const nothing = (): void => resolve('');
    const asked = request({ socketPath: socket, path, signal: AbortSignal.timeout(timeoutMs) }, (response) => {
      response
        .setEncoding('utf8')
        .toArray()
        .then((parts) => resolve(parts.join('')), nothing);
    });
    asked.on('error', nothing).end();
  });
}

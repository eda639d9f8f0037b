import { createMetrics } from '@trireme/base/metrics';
import { createRateLimiter } from '@trireme/http-routing';
import type { Logger } from '@trireme/ports';
import type { CheckPassword } from '../access/basic-logins.ts';
import { createHttpProxy, type HttpProxy, type HttpProxyOptions } from '../create-http-proxy.ts';
import { connectThread, type MainCalls, type ThreadPort, type WorkerCalls } from './thread-calls.ts';

interface ThreadedHttpProxy extends HttpProxy {
  /** The metrics of all threads together. */
  metricsText(): Promise<string>;
}

/**
 * Serves in this thread and in `workers`, each of which calls `serveInWorker` with the same options. All listen on the same TCP ports,
 * and the kernel spreads the connections. This thread counts for the rate limits of all.
 */
export function createThreadedHttpProxy(
  { logger, checkPassword }: { readonly logger: Logger; readonly checkPassword: CheckPassword },
  options: HttpProxyOptions,
  workers: readonly ThreadPort[],
): ThreadedHttpProxy {
  const [metrics, rateLimiter] = [createMetrics(), createRateLimiter()];
  const own = createHttpProxy(
    { logger, metrics, checkPassword, rateLimiter },
    { ...options, thread: workers.length > 0 ? 'main' : undefined },
  );
  let writeAccessLog: ((lines: string) => void) | undefined;
  const served: MainCalls = {
    enter: (key, limits) => rateLimiter.enter(key, limits, performance.now()),
    leave: rateLimiter.leave,
    checkPassword,
    writeAccessLog: (lines) => writeAccessLog?.(lines),
  };
  const others = workers.map((worker) => connectThread<WorkerCalls>(worker, served));
  return {
    async route(routing) {
      const all = await Promise.all([own.route(routing), ...others.map((call) => call('route', routing))]);
      return all[0].map((state, at) => all.find((states) => states[at]?.problem !== undefined)?.[at] ?? state);
    },
    setBackends(changed) {
      own.setBackends(changed);
      for (const call of others) void call('setBackends', changed);
    },
    logRequests(write) {
      writeAccessLog = write;
      own.logRequests(write);
      for (const call of others) void call('logRequests', write !== undefined);
    },
    allowEgress(isOn) {
      own.allowEgress(isOn);
      for (const call of others) void call('allowEgress', isOn);
    },
    async evidence(source) {
      const all = await Promise.all([own.evidence(source), ...others.map((call) => call('evidence', source))]);
      return { ...all[0], answers: all.flatMap(({ answers }) => answers) };
    },
    metricsText: async () =>
      sumMetrics([metrics.text(), ...(await Promise.all(others.map((call) => call('metricsText'))))]),
    async stop() {
      await Promise.all([own.stop(), ...others.map((call) => call('stop'))]);
    },
  };
}

/** Serves by the orders of the thread that has called `createThreadedHttpProxy`. */
export function serveInWorker(logger: Logger, options: HttpProxyOptions, main: ThreadPort): void {
  const metrics = createMetrics();
  const proxy: HttpProxy = createHttpProxy(
    {
      logger,
      metrics,
      checkPassword: (question) => call('checkPassword', question),
      rateLimiter: { enter: (key, limits) => call('enter', key, limits), leave: (key) => void call('leave', key) },
    },
    { ...options, thread: 'worker' },
  );
  const served: WorkerCalls = {
    ...proxy,
    logRequests: (isOn) => proxy.logRequests(isOn ? (lines) => void call('writeAccessLog', lines) : undefined),
    metricsText: metrics.text,
  };
  const call = connectThread<MainCalls>(main, served);
}

/** Adds up equal series of several results of `Metrics.text`. The series must have finite values and no timestamps. */
function sumMetrics(texts: readonly string[]): string {
  const families = new Map<string, Map<string, number>>();
  for (const family of texts
    .join('')
    .split(/^(?=# HELP )/m)
    .filter(Boolean)) {
    const [help, type, ...lines] = family.trimEnd().split('\n');
    const head = `${help}\n${type}\n`;
    const sums = families.get(head) ?? new Map<string, number>();
    families.set(head, sums);
    for (const line of lines) {
      const series = line.slice(0, line.lastIndexOf(' '));
      sums.set(series, (sums.get(series) ?? 0) + Number(line.slice(series.length)));
    }
  }
  return [...families]
    .map(([head, sums]) => head + [...sums].map(([series, sum]) => `${series} ${sum}\n`).join(''))
    .join('');
}

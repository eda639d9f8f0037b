import { rmSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { isPortFree, writeFileAtomically } from '@trireme/adapter-system';
import { RetryLoop, untilAborted } from '@trireme/async';
import { messageOf } from '@trireme/base';
import { createApiClient, createInformerFactory } from '@trireme/client';
import { sleep, type World } from '@trireme/ports';
import { services } from '@trireme/schema/resources';
import type { LocalhostPort } from '@trireme/target';
import { adminTransport } from '../admin-client.ts';
import { type ClusterSpec, listeningPorts } from '../cluster-spec.ts';
import type { Home } from '../home.ts';
import { forward, isAnswering } from '../link/sockets.ts';
import { engineOf, filterArgs, portContainer } from './container-plan.ts';
import { askEngine } from './engine.ts';
import { listOwn, removeContainers } from './engine-objects.ts';
import { planLocalhost, type WantedPort } from './plan-localhost.ts';

interface LocalhostDeps extends World {
  /** Connects from a node. Without `host`, to that node itself. */
  fromNode(host: string | undefined, port: number): Promise<Duplex>;
}

interface OpenPort extends Pick<LocalhostPort, 'localPort' | 'problem'> {
  /** Another program has the wanted port, so it is tried again. */
  readonly isWaiting?: boolean;
  close?(): unknown;
}

const firstUserPort = 1024;
const retryMs = 5000;
/** 80 becomes 8080, and 443 becomes 8443. */
const spareOffset = 8000;

/** Keeps the node ports and the ports of load balancers open on 127.0.0.1, and lists them in a file for `status`. */
export async function keepLocalhost(deps: LocalhostDeps, home: Home, spec: ClusterSpec, signal: AbortSignal) {
  const { time, logger } = deps;
  const write = (ports: readonly LocalhostPort[]) =>
    writeFileAtomically(home.localhostFile, JSON.stringify(ports), 0o644);
  rmSync(home.localhostFile, { force: true });
  // After failed attempts, the informer would notice the servers late.
  while (!signal.aborted && !(await isAnswering(spec.port))) await sleep(time, 200, signal);
  const client = createApiClient(adminTransport(home, spec.port, 10_000), { time });
  const informer = createInformerFactory({ ...deps, client }).informer(services);
  const opened = new Map<string, OpenPort>();
  let plan: readonly WantedPort[] = [];
  const loop = new RetryLoop(time, {
    async run() {
      plan = planLocalhost(informer.lister.list(), listeningPorts(spec), plan);
      const wanted = new Map(plan.map((each) => [JSON.stringify(each), each]));
      for (const [key, { close }] of opened) {
        if (wanted.has(key)) continue;
        await close?.();
        opened.delete(key);
      }
      const ports: LocalhostPort[] = [];
      for (const [key, each] of wanted) {
        const before = opened.get(key);
        if (!each.problem && (!before || before.isWaiting)) opened.set(key, await openPort(deps, spec, each, before));
        const { localPort, problem = each.problem } = opened.get(key) ?? {};
        ports.push({ service: each.service, servicePort: each.servicePort, localPort, problem });
      }
      write(ports);
      return { afterMs: [...opened.values()].some(({ isWaiting }) => isWaiting) ? retryMs : undefined };
    },
    onFailure: (error) =>
      logger.log('warn', 'cannot open Services on localhost, retrying', { error: messageOf(error) }),
    retry: { initialMs: 1000, maxMs: 30_000 },
  });
  // An earlier keeper may have left some. If the engine is down, they do not run.
  await listOwn(spec, 'container', filterArgs(spec, 'port'))
    .then((names) => removeContainers(engineOf(spec), names))
    .catch(() => undefined);
  const wake = (): void => loop.wake();
  informer.subscribe({ added: wake, updated: wake, deleted: wake });
  await untilAborted(signal);
  informer.stop();
  await loop.stop();
}

/** A spare port of the attempt `before` stays open, because clients may use it. */
async function openPort(
  deps: LocalhostDeps,
  spec: ClusterSpec,
  { host, port }: WantedPort,
  before?: OpenPort,
): Promise<OpenPort> {
  const listen = async (localPort: number): Promise<OpenPort> => {
    if (localPort > 0 && (await isTaken(localPort))) throw new Error(`port ${localPort} is in use`);
    const server = await forward('127.0.0.1', localPort, () => deps.fromNode(host, port));
    return { localPort: (server.address() as AddressInfo).port, close: () => server.close() };
  };
  const withSpare = (open: OpenPort): OpenPort => ({
    ...open,
    close: () => Promise.all([open.close?.(), before?.close?.()]),
  });
  try {
    return withSpare(await listen(port));
  } catch (error) {
    const needsRoot = (error as NodeJS.ErrnoException).code === 'EACCES';
    const node = spec.nodes.find(({ address }) => address === host);
    const published = needsRoot && node && (await publish(deps, spec, node.address, port));
    if (published) return withSpare(published);
    const spare = before ?? (port < firstUserPort && (await listen(port + spareOffset).catch(() => listen(0))));
    return { ...spare, isWaiting: !needsRoot, problem: needsRoot ? `port ${port} needs root` : messageOf(error) };
  }
}

/** Listening does not always tell: macOS lets a listener on the loopback take the clients of one on all addresses. */
async function isTaken(port: number): Promise<boolean> {
  return (port >= firstUserPort && !(await isPortFree(port))) || (await isAnswering(port));
}

/** Lets the engine open the port. Undefined if it may not either, or does so on another machine. */
async function publish({ time, logger }: World, spec: ClusterSpec, host: string, port: number) {
  const { name, args } = portContainer(spec, host, port);
  const close = () => removeContainers(engineOf(spec), [name]);
  try {
    await askEngine(engineOf(spec), ['run', ...args]);
    // Some virtual machines look for new ports only every few seconds.
    for (let tries = 0; tries < 50; tries++) {
      if (await isAnswering(port)) return { localPort: port, close };
      await sleep(time, 200);
    }
  } catch (error) {
    logger.log('info', 'the engine cannot publish a port', { port, error: messageOf(error) });
  }
  await close().catch(() => undefined);
  return undefined;
}

import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json, text } from 'node:stream/consumers';
import { writeFileAtomically } from '@trireme/adapter-system';
import { untilAborted } from '@trireme/async';
import { CodedError, hostPort, messageOf } from '@trireme/base';
import type { Suspension } from '@trireme/kubelet/host';
import { type ClusterSpec, type NodeSpec, presentNodes } from '../cluster-spec.ts';
import { agentEnvironment, agentFlags, type LaunchAgent } from '../daemon/process-specs.ts';
import type { Home } from '../home.ts';
import type { Link } from '../link/link.ts';
import { homeInNode, tokenInNode } from '../link/node-order.ts';
import { forward } from '../link/sockets.ts';
import type { KeptNodesDeps, NodeDriver } from '../node-driver.ts';
import { engineOf, filterArgs, nameInEngine, nodeContainer } from './container-plan.ts';
import { askEngine, engineVariables } from './engine.ts';
import { ensureContainer, ensureNetwork, listOwn, removeContainers, removeFromEngine } from './engine-objects.ts';
import { keepLocalhost } from './keep-localhost.ts';
import { linkArgs, linkToNode } from './link-to-node.ts';
import { openAny } from './open-any.ts';

/** For the engine and the end of the agent, beyond the time of the pods. */
const stopReserveMs = 60_000;

/** Nodes in containers of Docker or Podman. It needs no file of the engine's machine, and no route to a container. */
export function createContainerDriver(home: Home, spec: ClusterSpec): NodeDriver {
  const engine = engineOf(spec);
  return {
    start: (progress) => progress.stage(`containers of the nodes, in ${engine.program}`, () => startNodes(home, spec)),
    keep: (deps) => keepNodes(deps, home, spec),
    async stopPods(_time, nodes, { limitMs, signal }) {
      // If the engine does not answer, `remove` says so.
      const filters = [...filterArgs(spec), '--filter', 'status=running'];
      const running = await listOwn(spec, 'container', filters).catch((): readonly string[] => []);
      const ending = new AbortController();
      const timer = setTimeout(() => ending.abort(), limitMs + stopReserveMs);
      if (signal) void untilAborted(signal).then(() => ending.abort());
      const reached = nodes.filter(({ name }) => running.includes(nameInEngine(spec, name)));
      const results = await Promise.all(reached.map((node) => stopPodsOf(spec, node, limitMs, ending.signal)));
      clearTimeout(timer);
      return {
        pods: results.reduce((sum, { pods }) => sum + pods, 0),
        killed: results.flatMap(({ killed }) => killed),
        problems: results.flatMap(({ problems }) => problems),
      };
    },
    async removeNode(name) {
      await removeContainers(engine, [nameInEngine(spec, name)]);
      await askEngine(engine, ['volume', 'rm', nameInEngine(spec, name)]);
    },
    remove: (purge) => removeFromEngine(spec, purge),
  };
}

/** A node's directory on this machine stays empty. It records that the node has had a volume. */
async function startNodes(home: Home, spec: ClusterSpec): Promise<void> {
  const nodes = presentNodes(spec);
  const volumes = await listOwn(spec, 'volume');
  for (const { name } of nodes) {
    const volume = nameInEngine(spec, name);
    if (volumes.includes(volume) || !existsSync(home.nodeDirectory(name))) continue;
    throw new CodedError(
      'data-lost',
      `start ${name}: ${spec.driver} no longer has its volume ${volume}, with its keys and the data of its claims. Restore the volume, or remove the cluster: ./trireme down --purge --name ${spec.name}`,
    );
  }
  await ensureNetwork(spec);
  await Promise.all(
    nodes.map(async (node) => {
      await ensureContainer(spec, nodeContainer(spec, node));
      mkdirSync(home.nodeDirectory(node.name), { recursive: true });
    }),
  );
}

/** The process of each agent is the engine's client. It ends when the engine restarts, and its next start starts the container. */
async function keepNodes(deps: KeptNodesDeps, home: Home, spec: ClusterSpec): Promise<LaunchAgent> {
  const engine = engineOf(spec);
  const warn = (error: unknown) => deps.logger.log('warn', `${engine.program} failed`, { error: messageOf(error) });
  /** By the address of the node. */
  const links = new Map<string, Link>();
  const openAt = async (address: string, host: string, port: number) => {
    const link = links.get(address);
    if (!link) throw new CodedError('no-link', `connect to ${hostPort(host, port)}: the node's container does not run`);
    return await link.open(hostPort(host, port));
  };
  const fromNode = (host: string | undefined, port: number) => {
    const open = (address: string) => openAt(address, host ?? address, port);
    return host && links.has(host) ? open(host) : openAny(deps.time, links, open);
  };
  deps.tasks.start('open Services on localhost', (signal) => keepLocalhost({ ...deps, fromNode }, home, spec, signal));
  const kubelets = spec.nodes.map(async ({ name, address, kubeletPort }) => {
    const server = await forward('127.0.0.1', 0, () => openAt(address, address, kubeletPort));
    return [name, (server.address() as AddressInfo).port];
  });
  writeFileAtomically(home.kubeletPortsFile, JSON.stringify(Object.fromEntries(await Promise.all(kubelets))), 0o644);
  return (node, { tokenFiles, pullProxyPassword }) => ({
    command: 'sh',
    args: [
      ...['-c', '"$0" start "$1" >/dev/null </dev/null && shift && exec "$0" "$@"'],
      ...[engine.program, nameInEngine(spec, node.name), ...linkArgs(spec, node)],
    ],
    env: engineVariables(engine),
    attach(pipes) {
      const work = {
        type: 'run-agent',
        flags: agentFlags(spec, node, { dataDir: join(homeInNode, spec.name), tokenFile: tokenInNode }),
        env: agentEnvironment(spec, pullProxyPassword),
        token: readFileSync(tokenFiles.agent, 'utf8'),
      } as const;
      pipes.stdout.on('error', warn);
      const link = linkToNode(pipes, { spec, node, work }, () => {
        if (links.size === 0) startOthers(spec).catch(warn);
        links.set(node.address, link);
      });
      void link.closed.then(() => links.get(node.address) === link && links.delete(node.address));
    },
  });
}

/** Starts the containers of the registry and of ports, which stay stopped after a restart of the engine. */
async function startOthers(spec: ClusterSpec): Promise<void> {
  const isStopped = ['--filter', 'status=exited', '--filter', 'status=created'];
  const stopped = await listOwn(spec, 'container', [...filterArgs(spec), ...isStopped]);
  const others = stopped.filter((each) => !spec.nodes.some(({ name }) => nameInEngine(spec, name) === each));
  if (others.length > 0) await askEngine(engineOf(spec), ['start', ...others]);
}

/** Through a link of its own, which also gives the pods the API while they stop. */
async function stopPodsOf(
  spec: ClusterSpec,
  node: NodeSpec,
  limitMs: number,
  signal: AbortSignal,
): Promise<Suspension> {
  const engine = engineOf(spec);
  const env = { ...process.env, ...engineVariables(engine) };
  const child = spawn(engine.program, linkArgs(spec, node), { env, signal, killSignal: 'SIGKILL' });
  const errors = text(child.stderr).catch(messageOf);
  try {
    return await new Promise<Suspension>((resolve, reject) => {
      child.on('error', reject).once('close', () => void errors.then(reject));
      linkToNode(child, { spec, node, work: { type: 'stop-pods', limitMs } }, (result) => {
        (json(result) as Promise<Suspension>).then(resolve, () => undefined);
      });
    });
  } catch (error) {
    const problem = `stop the pods of ${node.name}, which are killed instead: ${messageOf(error)}`;
    return { pods: 0, killed: [], problems: [problem] };
  } finally {
    child.stdin.end();
  }
}

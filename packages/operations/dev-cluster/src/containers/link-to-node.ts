import { hash } from 'node:crypto';
import { Duplex, PassThrough, type Readable, type Writable } from 'node:stream';
import { type ClusterSpec, clusterRanges, type NodeSpec } from '../cluster-spec.ts';
import { createLink, type Link } from '../link/link.ts';
import type { KeeperTarget, NodeOrder, NodeWork } from '../link/node-order.ts';
import { dial } from '../link/sockets.ts';
import { registryRouteOf } from '../node-plan.ts';
import { nameInEngine } from './container-plan.ts';
import { programInNode } from './recipes.ts';

/** The arguments of the engine's client for a process whose standard input and output are a link to the node. */
export function linkArgs(spec: ClusterSpec, { name }: NodeSpec): readonly string[] {
  const program = ['sh', `${programInNode}/launch.sh`, 'node', `${programInNode}/dist/trireme.mjs`];
  // Podman would end the link when it carries the bytes of Ctrl-P and Ctrl-Q, also without a terminal.
  const keys = spec.driver === 'podman' ? ['--detach-keys='] : [];
  return ['exec', '--interactive', ...keys, nameInEngine(spec, name), ...program, 'node-link'];
}

/** Serves that process. `onOrder` is called when the node takes its work, with the stream of the result. */
export function linkToNode(
  pipes: { readonly stdin: Writable; readonly stdout: Readable },
  { spec, node, work }: { readonly spec: ClusterSpec; readonly node: NodeSpec; readonly work: NodeWork },
  onOrder: (result: Readable) => void,
): Link {
  const { name, controlPlaneHost, port, pullProxyPort = 0, egress = 'on' } = spec;
  const order: NodeOrder = {
    spec: { name, controlPlaneHost, port, pullProxyPort, egress },
    node,
    machineId: hash('sha256', nameInEngine(spec, node.name)).slice(0, 32),
    ranges: clusterRanges(spec),
    registry: registryRouteOf(spec),
    work,
  };
  const accept = async (text: string): Promise<Duplex> => {
    const target = text as KeeperTarget;
    if (target === 'api' || target === 'pulls') return await dial('127.0.0.1', target === 'api' ? port : pullProxyPort);
    if (target !== 'order') throw new Error('a node cannot open this on the machine of its keeper');
    const result = new PassThrough();
    onOrder(result);
    const channel = new Duplex({
      read: () => undefined,
      write: (chunk, _encoding, done) => void result.write(chunk, done),
      final: (done) => void result.end(done),
    });
    channel.push(JSON.stringify(order));
    channel.push(null);
    return channel;
  };
  return createLink({ input: pipes.stdout, output: pipes.stdin, side: 'keeper', accept });
}

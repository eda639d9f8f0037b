import { once } from 'node:events';
import { type NodePaths, nodeCommand, shimsOf, startContainerd } from '@trireme/adapter-containerd';
import { type CriRuntime, createCriRuntime } from '@trireme/adapter-cri';
import { createNodeFiles, listProcesses } from '@trireme/adapter-node-os';
import { thisProgram } from '@trireme/adapter-supervisor';
import { runCommand } from '@trireme/adapter-system';
import { CodedError, messageOf } from '@trireme/base';
import { type SuspendedNode, type SuspendOptions, type Suspension, suspendPods } from '@trireme/kubelet/host';
import { type ProbeOutcome, type Prober, type ProbeTarget, silentLogger, sleep, type Time } from '@trireme/ports';
import type { ClusterSpec, NodeSpec } from '../cluster-spec.ts';
import type { Home } from '../home.ts';
import { pathsOfNode } from '../node-plan.ts';

const answerWaitMs = 10_000;

/**
 * Stops the pods of real nodes in order. Their agents must have ended, or they would start the containers again. `removeNode`
 * kills the containers that remain. Failures are part of the result.
 */
export async function stopPods(
  time: Time,
  home: Home,
  { name: cluster, nodes }: Pick<ClusterSpec, 'name'> & { readonly nodes: readonly NodeSpec[] },
  options: SuspendOptions,
): Promise<Suspension> {
  const processes = await listProcesses();
  const files = createNodeFiles({ logger: silentLogger });
  const problems: string[] = [];
  const opened: (SuspendedNode & { readonly runtime: CriRuntime })[] = [];
  const opening = nodes.map(async ({ name, address }) => {
    const paths = pathsOfNode(home, cluster, name);
    if (shimsOf(processes, paths).length === 0) return;
    try {
      const runtime = await openRuntime(time, paths);
      const place = { address: address.split(',')[0] ?? '', rootDirectory: paths.kubelet };
      opened.push({ name, ...place, runtime, files, prober: proberOf(paths) });
    } catch (error) {
      problems.push(`stop the pods of ${name}, which are killed instead: ${messageOf(error)}`);
    }
  });
  await Promise.all(opening);
  try {
    const result = await suspendPods(time, opened, options);
    return { ...result, problems: [...problems, ...result.problems] };
  } finally {
    for (const { runtime } of opened) runtime.close();
  }
}

/** Starts containerd if it has crashed, because containers outlive it, and waits until it has loaded them. */
async function openRuntime(time: Time, paths: NodePaths): Promise<CriRuntime> {
  await startContainerd(paths);
  const runtime = createCriRuntime({ socketPath: paths.socket });
  const signal = AbortSignal.timeout(answerWaitMs);
  const late = once(signal, 'abort').then(() => undefined);
  for (; !signal.aborted; await sleep(time, 100)) {
    if (await Promise.race([runtime.listPodSandboxes().catch(() => undefined), late])) return runtime;
  }
  runtime.close();
  throw new CodedError('containerd-failed', `containerd does not answer. Its log: ${paths.containerdLog}`);
}

/** Sends the requests of hooks from the node's network, as its kubelet does. Network policies and `localhost` depend on that. */
function proberOf(paths: NodePaths): Prober {
  const send =
    (kind: keyof Prober) =>
    async ({ signal: _signal, ...target }: ProbeTarget): Promise<ProbeOutcome> => {
      const self = thisProgram();
      const { command, args } = nodeCommand(paths, self.node, [...self.args, 'probe', kind]);
      // On standard input, because a header can hold a password.
      const done = await runCommand(command, args, { stdin: JSON.stringify(target), timeoutMs: target.timeoutMs });
      return done.code === 0 ? (JSON.parse(done.stdout) as ProbeOutcome) : { result: 'failure', output: done.stderr };
    };
  return { http: send('http'), tcp: send('tcp'), grpc: send('grpc') };
}

import { unlessAborted, withTimeout } from '@trireme/async';
import { messageOf } from '@trireme/base';
import type { EventRecorder } from '@trireme/client';
import type { CancelSignal, ContainerRuntime, NodeFiles, Prober, Time } from '@trireme/ports';
import type { Pod } from '@trireme/schema/types/core/v1';
import { annotations, labels } from '../../identity.ts';
import { limitedGraceSeconds, type StopSettings, stopOrder, stopSettingsOf } from '../../node/suspension.ts';
import { killPod } from '../actions/kill-container.ts';
import { ifPresent } from '../runtime/if-present.ts';
import { addInterruptions } from '../runtime/interruptions.ts';

/** A node whose kubelet does not run. */
export interface SuspendedNode {
  readonly name: string;
  /** The address of its pods with the host's network. */
  readonly address: string;
  /** The `rootDirectory` of its kubelet. */
  readonly rootDirectory: string;
  readonly runtime: ContainerRuntime;
  readonly files: NodeFiles;
  readonly prober: Prober;
}

export interface SuspendOptions {
  /** For all pods together. With 0, no container gets a hook or a signal. */
  readonly limitMs: number;
  /** Ends the waiting early. */
  readonly signal?: CancelSignal | undefined;
  /** Reads a pod from the API. Called only for containers of an earlier release, which do not carry their settings. */
  readonly readPod?: ((namespace: string, name: string) => Promise<Pod | undefined>) | undefined;
}

export interface Suspension {
  /** The number of pods that had running containers. */
  readonly pods: number;
  /** Containers that did not exit in time, as 'namespace/pod (container)'. The caller must kill those that still run. */
  readonly killed: readonly string[];
  /** Failed hooks and failed calls. */
  readonly problems: readonly string[];
}

interface FoundContainer extends StopSettings {
  readonly id: string;
  readonly name: string;
}

interface FoundPod {
  readonly node: SuspendedNode;
  /** 'namespace/name' */
  readonly key: string;
  readonly address: string;
  readonly graceSeconds: number;
  readonly running: readonly FoundContainer[];
}

/** The part of the limit that other pods leave to critical pods, if there are any. */
const criticalShare = 1 / 3;
const killedExitCode = 137;

/**
 * Stops the pods of these nodes in order, the critical ones last. Unlike a node shutdown, this does not end a pod: the next
 * kubelet starts its containers again, whatever their restart policy and exit code. Needs only the container runtimes.
 */
export async function suspendPods(
  time: Time,
  nodes: readonly SuspendedNode[],
  options: SuspendOptions,
): Promise<Suspension> {
  const dueMs = time.monotonic() + options.limitMs;
  const problems: string[] = [];
  const found = nodes.map((node) =>
    findPods(node, options, problems).catch((error: unknown) => {
      problems.push(`list the pods of ${node.name}: ${messageOf(error)}`);
      return [];
    }),
  );
  const pods = (await Promise.all(found)).flat().filter(({ running }) => running.length > 0);
  const critical = pods.filter(({ running }) => running.some((each) => each.critical));
  const ordinary = pods.filter((pod) => !critical.includes(pod));
  const reservedMs = critical.length > 0 ? options.limitMs * criticalShare : 0;
  await stopTogether(time, ordinary, dueMs - reservedMs, options.signal, problems);
  await stopTogether(time, critical, dueMs, options.signal, problems);
  const killed = (await Promise.all(pods.map(killedContainers))).flat().sort();
  return { pods: pods.length, killed, problems: [...problems] };
}

/** Also records the interruption. That comes before any signal, so that a crash cannot turn an exit into a result. */
async function findPods(
  node: SuspendedNode,
  options: SuspendOptions,
  problems: string[],
): Promise<readonly FoundPod[]> {
  const { runtime } = node;
  const [sandboxes, containers] = await Promise.all([runtime.listPodSandboxes(), runtime.listContainers()]);
  const bySandbox = Map.groupBy(containers, ({ sandboxId }) => sandboxId);
  const live = sandboxes.filter(
    ({ id, ready }) => ready || bySandbox.get(id)?.some(({ state }) => state === 'running'),
  );
  const found = live.map(async ({ id, uid, name, namespace, annotations: own }): Promise<FoundPod> => {
    const key = `${namespace}/${name}`;
    const listed = bySandbox.get(id) ?? [];
    const isOld = listed.some((each) => !each.annotations[annotations.stopSettings]);
    const pod = isOld ? await options.readPod?.(namespace, name) : undefined;
    const all = listed.map((each) => {
      const name = each.labels[labels.containerName] ?? each.name;
      const json = each.annotations[annotations.stopSettings];
      const settings = json ? (JSON.parse(json) as StopSettings) : pod && stopSettingsOf(pod, name);
      return { ...each, name, ...(settings ?? ({ kind: 'app', position: 0, critical: false } as const)) };
    });
    const running = all.filter(({ state }) => state === 'running');
    // A new sandbox also repeats the init containers that have succeeded.
    const repeated = [...running];
    for (const each of all.filter(({ kind, state }) => kind === 'init' && state === 'exited')) {
      if ((await ifPresent(runtime.containerStatus(each.id)))?.exitCode === 0) repeated.push(each);
    }
    const entries = repeated.map(({ id, name, attempt }) => ({ id, container: { name, restartCount: attempt } }));
    await addInterruptions(node.files, node, uid, [{ id }, ...entries]).catch((error: unknown) => {
      problems.push(`record that ${key} must run again: ${messageOf(error)}`);
    });
    const address = (await runtime.podSandboxStatus(id).catch(() => undefined))?.ips[0] ?? node.address;
    // The sandboxes of Kubernetes' own kubelet lack the annotation.
    const grace = own[annotations.podTerminationGracePeriod] ?? pod?.spec.terminationGracePeriodSeconds ?? 30;
    return { node, key, address, graceSeconds: Number(grace), running };
  });
  return Promise.all(found);
}

/** Resolves when all containers have exited, and at the latest at `dueMs`. */
async function stopTogether(
  time: Time,
  pods: readonly FoundPod[],
  dueMs: number,
  cancel: CancelSignal | undefined,
  problems: string[],
): Promise<void> {
  const limitMs = dueMs - time.monotonic();
  if (limitMs <= 0 || cancel?.aborted) return;
  const stop = ({ node, key, address, graceSeconds, running }: FoundPod, signal: CancelSignal) => {
    const report = (text: string): void => void problems.push(`stop ${key}: ${text}`);
    const recorder: EventRecorder = {
      event: (_about, type, _reason, message) => (type === 'Warning' ? report(message) : undefined),
      flush: async () => undefined,
    };
    const containers = running.map(({ name, preStop, ports }) => ({ name, ports, lifecycle: { preStop } }));
    const pod: Pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: key }, spec: { containers } };
    const stages = stopOrder(running).map((stage) =>
      stage.map(({ id, name }) => ({ containerId: id, name, message: '' })),
    );
    const input = { pod, podIp: address, signal, stopping: new Set<string>() };
    const seconds = limitedGraceSeconds(graceSeconds, running, limitMs);
    return killPod({ ...node, time, recorder }, input, stages, seconds).catch((error) => report(messageOf(error)));
  };
  const stopAll = (signal: CancelSignal) => unlessAborted(Promise.all(pods.map((pod) => stop(pod, signal))), signal);
  await withTimeout(time, limitMs, stopAll, () => undefined, cancel);
}

async function killedContainers({ node, key, running }: FoundPod): Promise<readonly string[]> {
  const killed = running.map(async ({ id, name }) => {
    const status = await node.runtime.containerStatus(id).catch(() => undefined);
    return status?.state === 'exited' && status.exitCode !== killedExitCode ? [] : [`${key} (${name})`];
  });
  return (await Promise.all(killed)).flat();
}

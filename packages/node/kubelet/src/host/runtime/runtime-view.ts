import { fromUtf8 } from '@trireme/base';
import type {
  ContainerRuntime,
  ContainerState,
  ContainerStatus,
  ContainerSummary,
  NodeFiles,
  PodSandboxSummary,
} from '@trireme/ports';
import { parseLogLine, splitLines } from '../../cri-log.ts';
import { annotations, labels } from '../../identity.ts';
import type { PodPaths } from '../../pod-paths.ts';
import type { ObservedContainer, ObservedPod, ObservedSandbox } from '../../sync/observed.ts';
import { sharedRuns } from '../shared-runs.ts';
import { ifPresent } from './if-present.ts';
import { readInterruptions } from './interruptions.ts';
import { observedContainer, observedSandbox } from './observed-status.ts';
import { createPodItems, type PodItems } from './pod-items.ts';

const maxMessageBytes = 4096;
const maxLogBytes = 2048;
const maxLogLines = 80;

/** The pods in the container runtime. Lists are cheap; the status of a container is read once for each of its states. */
export interface RuntimeView {
  /** 'containerd', as in container ids; empty until the runtime has answered. */
  readonly runtimeName: string;
  /** Lists everything. Returns the uids of pods that changed since the last call. */
  relist(): Promise<readonly string[]>;
  /** Lists everything. `relist` still returns the pods that changed. */
  refresh(): Promise<void>;
  /** Lists, and returns one pod with its details. */
  observe(uid: string): Promise<ObservedPod | undefined>;
  /** One pod as of the last list, with its details. For requests that need not be exact. */
  known(uid: string): Promise<ObservedPod | undefined>;
  /** Whether the last list had a sandbox or container of this pod. */
  has(uid: string): boolean;
  /** All pods of the last list. */
  pods(): readonly PodIdentity[];
  counts(): RuntimeCounts;
}

export interface PodIdentity {
  readonly uid: string;
  readonly name: string;
  readonly namespace: string;
  /** Those of the pod when its sandbox was created, and the runtime's own. */
  readonly labels: Readonly<Record<string, string>>;
  readonly containerNames: readonly string[];
}

export interface RuntimeCounts {
  /** Pods with a running sandbox. */
  readonly readyPods: number;
  readonly containers: ReadonlyMap<ContainerState, number>;
}

interface Snapshot {
  readonly sandboxes: PodItems<PodSandboxSummary>;
  readonly containers: PodItems<ContainerSummary>;
}

export function createRuntimeView(
  runtime: ContainerRuntime,
  files: NodeFiles,
  paths: Pick<PodPaths, 'rootDirectory'>,
): RuntimeView {
  let runtimeName = '';
  const changed = new Set<string>();
  const { snapshot, known } = createStatusCache(runtime, files, paths);

  const list = sharedRuns(async () => {
    runtimeName ||= (await runtime.version()).name;
    const [sandboxes, containers] = await Promise.all([runtime.listPodSandboxes(), runtime.listContainers()]);
    for (const uid of snapshot.sandboxes.replace(sandboxes)) changed.add(uid);
    for (const uid of snapshot.containers.replace(containers)) changed.add(uid);
  });

  return {
    get runtimeName() {
      return runtimeName;
    },
    async relist() {
      await list();
      const uids = [...changed];
      changed.clear();
      return uids;
    },
    refresh: list,
    async observe(uid) {
      await list();
      return known(uid);
    },
    known,
    has: (uid) => snapshot.sandboxes.byPod.has(uid) || snapshot.containers.byPod.has(uid),
    pods: () => identitiesOf(snapshot),
    counts: () => countsOf(snapshot),
  };
}

/** Reads and keeps the statuses of the items in `snapshot`, which the caller fills. */
function createStatusCache(runtime: ContainerRuntime, files: NodeFiles, paths: Pick<PodPaths, 'rootDirectory'>) {
  const sandboxDetails = new Map<string, ObservedSandbox>();
  const containerDetails = new Map<string, ObservedContainer>();
  const snapshot: Snapshot = {
    sandboxes: createPodItems(({ ready }) => ready, sandboxDetails),
    containers: createPodItems(({ state }) => state, containerDetails),
  };
  const interruptionsOf = (item: PodSandboxSummary | ContainerSummary) =>
    readInterruptions(files, paths, item.labels[labels.podUid] ?? '');

  const sandboxDetail = async (summary: PodSandboxSummary): Promise<ObservedSandbox | undefined> => {
    const known = sandboxDetails.get(summary.id);
    if (known?.ready === summary.ready) return known;
    const status = await ifPresent(runtime.podSandboxStatus(summary.id));
    if (!status) return undefined;
    const detail = observedSandbox(summary, status, status.ready ? [] : await interruptionsOf(summary));
    // A running sandbox may get its address late, so its status is read again until then.
    if (!detail.ready || detail.hostNetwork || detail.ips.length > 0) sandboxDetails.set(summary.id, detail);
    return detail;
  };

  const containerDetail = async (summary: ContainerSummary): Promise<ObservedContainer | undefined> => {
    const known = containerDetails.get(summary.id);
    if (known?.state === summary.state) return known;
    const status = await ifPresent(runtime.containerStatus(summary.id));
    if (!status) return undefined;
    const detail = observedContainer(
      status,
      status.state === 'exited' ? await readTerminationMessage(files, status) : '',
      status.state === 'running' && status.attempt === 0 ? [] : await interruptionsOf(status),
    );
    containerDetails.set(summary.id, detail);
    return detail;
  };

  const known = async (uid: string): Promise<ObservedPod | undefined> => {
    const sandboxes = snapshot.sandboxes.byPod.get(uid) ?? [];
    const containers = snapshot.containers.byPod.get(uid) ?? [];
    const [any] = [...sandboxes, ...containers];
    if (!any) return undefined;
    const [observedSandboxes, observedContainers] = await Promise.all([
      Promise.all(sandboxes.map(sandboxDetail)),
      Promise.all(containers.map(containerDetail)),
    ]);
    return {
      uid,
      name: any.labels[labels.podName] ?? '',
      namespace: any.labels[labels.podNamespace] ?? '',
      sandboxes: newestFirst(observedSandboxes, ({ attempt }) => attempt),
      containers: newestFirst(observedContainers, ({ restartCount }) => restartCount),
    };
  };

  return { snapshot, known };
}

function identitiesOf({ sandboxes, containers }: Snapshot): readonly PodIdentity[] {
  const uids = new Set([...sandboxes.byPod.keys(), ...containers.byPod.keys()]);
  return [...uids].map((uid) => {
    const own = containers.byPod.get(uid) ?? [];
    const podLabels = (sandboxes.byPod.get(uid)?.[0] ?? own[0])?.labels ?? {};
    return {
      uid,
      name: podLabels[labels.podName] ?? '',
      namespace: podLabels[labels.podNamespace] ?? '',
      labels: podLabels,
      containerNames: [...new Set(own.map((container) => container.labels[labels.containerName] ?? container.name))],
    };
  });
}

function countsOf({ sandboxes, containers }: Snapshot): RuntimeCounts {
  const readyPods = [...sandboxes.byPod.values()].filter((group) => group.some(({ ready }) => ready)).length;
  const byState = Map.groupBy([...containers.byPod.values()].flat(), ({ state }) => state);
  return { readyPods, containers: new Map([...byState].map(([state, group]) => [state, group.length])) };
}

/** `order` decides between items of the same moment. */
function newestFirst<T extends { readonly createdAtMs: number }>(
  items: readonly (T | undefined)[],
  order: (item: T) => number,
): readonly T[] {
  const present = items.filter((item) => item !== undefined);
  return present.sort((a, b) => b.createdAtMs - a.createdAtMs || order(b) - order(a));
}

/** Reads the termination message file, or the end of the log for a failed container with FallbackToLogsOnError. */
async function readTerminationMessage(files: NodeFiles, status: ContainerStatus): Promise<string> {
  const path = status.annotations[annotations.terminationMessageHostPath];
  const written = path ? await files.readFile(path, maxMessageBytes) : undefined;
  const text = written ? fromUtf8(written) : '';
  const policy = status.annotations[annotations.terminationMessagePolicy];
  if (text !== '' || policy !== 'FallbackToLogsOnError' || status.exitCode === 0) return text;
  return status.logPath ? logTail(files, status.logPath) : '';
}

async function logTail(files: NodeFiles, path: string): Promise<string> {
  const file = await files.open(path);
  if (!file) return '';
  try {
    const size = await file.size();
    // Each line also has a time and a stream, so the part to read is larger than the message.
    const from = Math.max(0, size - 4 * maxLogBytes);
    const { lines, rest } = splitLines(await file.read(from, size - from));
    const texts = [...lines, rest].map((line) => parseLogLine(line)).filter((entry) => entry !== undefined);
    const tail = texts.slice(-maxLogLines).map((entry) => fromUtf8(entry.content));
    return tail.join('').slice(-maxLogBytes);
  } finally {
    await file.close();
  }
}

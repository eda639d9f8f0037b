import { withTimeout } from '@trireme/async';
import { messageOf } from '@trireme/base';
import { type ContainerRuntime, type Logger, type PodSandboxConfig, RuntimeError, type Time } from '@trireme/ports';

const uid = 'trireme-start-check';
const pauseMs = 20_000;
const firstWaitMs = 10_000;

/**
 * A runtime reports RuntimeReady as soon as it answers, also if it cannot start any container. This wrapper starts and removes
 * an empty sandbox, and reports a failure in that condition. It checks at first, unless a sandbox runs; after a start has failed;
 * and until a check passes. Calls of `status` drive it. The sandbox is hidden from `listPodSandboxes`.
 */
export function withStartCheck(
  { time, logger }: { readonly time: Time; readonly logger: Logger },
  runtime: ContainerRuntime,
  cgroupParent: string,
  hasPodNetwork = true,
): ContainerRuntime {
  let problem: string | undefined = 'the first one has not started yet';
  let hasStartFailed = false;
  let isChecking = false;
  let checkedMs = Number.NEGATIVE_INFINITY;
  let first: Promise<void> | undefined;

  const check = async (): Promise<void> => {
    const isFirst = first === undefined;
    isChecking = true;
    hasStartFailed = false;
    try {
      await startSandbox(runtime, cgroupParent, isFirst, hasPodNetwork);
      problem = undefined;
    } catch (error) {
      // The kubelet reports by itself that the runtime is down.
      if (error instanceof RuntimeError && error.code === 'unavailable') return;
      problem = messageOf(error);
      logger.log('error', 'this node cannot start containers', { error: problem });
    } finally {
      isChecking = false;
    }
    checkedMs = time.monotonic();
  };
  const suspect = (error: unknown): never => {
    hasStartFailed = true;
    throw error;
  };

  return {
    ...runtime,
    runPodSandbox: (config, options) => runtime.runPodSandbox(config, options).catch(suspect),
    startContainer: (id) => runtime.startContainer(id).catch(suspect),
    listPodSandboxes: async () => (await runtime.listPodSandboxes()).filter((sandbox) => sandbox.uid !== uid),
    async status() {
      const isDue = (hasStartFailed || problem !== undefined) && time.monotonic() - checkedMs >= pauseMs;
      const checking = isDue && !isChecking ? check() : undefined;
      first ??= withTimeout(time, firstWaitMs, Promise.resolve(checking), () => undefined);
      await first;
      const conditions = await runtime.status();
      if (problem === undefined) return conditions;
      const failed = { status: false, reason: 'CannotStartContainers', message: problem };
      return conditions.map((each) => (each.type === 'RuntimeReady' && each.status ? { ...each, ...failed } : each));
    },
  };
}

async function startSandbox(
  runtime: ContainerRuntime,
  cgroupParent: string,
  trustsRunning: boolean,
  hasPodNetwork: boolean,
): Promise<void> {
  const remove = async (id: string): Promise<void> => {
    await runtime.stopPodSandbox(id);
    await runtime.removePodSandbox(id);
  };
  const sandboxes = await runtime.listPodSandboxes();
  // An agent that ended during a check has left its sandbox.
  for (const { id } of sandboxes.filter((each) => each.uid === uid)) await remove(id);
  const hasPods = sandboxes.some((each) => each.ready && each.uid !== uid);
  if (hasPods && trustsRunning) return;
  // Pods may have all addresses of the node, which is no reason to evict them. A network plugin runs in pods itself.
  await remove(await runtime.runPodSandbox(emptySandbox(cgroupParent, hasPods || !hasPodNetwork ? 'node' : 'pod')));
}

function emptySandbox(cgroupParent: string, network: 'node' | 'pod'): PodSandboxConfig {
  return {
    name: uid,
    uid,
    namespace: 'kube-system',
    attempt: 0,
    hostname: network === 'pod' ? uid : '',
    logDirectory: '',
    dns: undefined,
    portMappings: [],
    labels: {},
    annotations: {},
    cgroupParent,
    sysctls: {},
    securityContext: {
      namespaces: { network, pid: 'container', ipc: 'pod' },
      privileged: false,
      supplementalGroups: [],
      seccomp: { type: 'runtime-default' },
    },
    runtimeHandler: '',
  };
}

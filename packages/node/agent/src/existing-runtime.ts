import { type CriRuntime, createCriRuntime, isUnimplemented } from '@trireme/adapter-cri';
import { CodedError, getOwn, messageOf } from '@trireme/base';
import { sleep, type World } from '@trireme/ports';

/** At boot, the runtime's service may start after the agent's. */
const waitMs = 30_000;
const pauseMs = 250;

export interface ExistingRuntime {
  readonly runtime: CriRuntime;
  /** As it calls itself: 'containerd', 'cri-o', 'docker'. */
  readonly name: string;
}

/** Connects to a runtime that another program keeps running. Throws 'no-runtime' if the kubelet cannot use it. */
export async function connectToRuntime(
  { time, logger }: Pick<World, 'time' | 'logger'>,
  socketPath: string,
  runtime = createCriRuntime({ socketPath, logger }),
): Promise<ExistingRuntime> {
  const refuse = (problem: string): never => {
    runtime.close();
    throw new CodedError('no-runtime', `use the container runtime at ${socketPath}: ${problem}`);
  };
  const deadlineMs = time.monotonic() + waitMs;
  const ask = async (): ReturnType<CriRuntime['version']> => {
    for (; ; await sleep(time, pauseMs)) {
      try {
        return await runtime.version();
      } catch (error) {
        if (isUnimplemented(error))
          refuse(
            "it does not serve CRI v1. Docker's containerd has cri in disabled_plugins; without --container-runtime-endpoint, the node runs its own beside it",
          );
        if (time.monotonic() >= deadlineMs) refuse(`${messageOf(error)}. Start it`);
      }
    }
  };
  const { name, version } = await ask();
  if ((await runtime.cgroupDriver()) === 'systemd')
    refuse(
      `it has the cgroup driver systemd, and the node needs cgroupfs. ${getOwn(cgroupfsAdvice, name) ?? ''}`.trimEnd(),
    );
  logger.log('info', 'using an existing container runtime; its own settings apply to pulls', { name, version });
  if (name !== 'docker') return { runtime, name };
  logger.log('warn', 'with Docker, the node removes no images, and neither rotates, searches nor keeps logs');
  // Docker has one store for the images of pods and those of its user, which may exist nowhere else.
  const listImages = async () => (await runtime.listImages()).map((image) => ({ ...image, pinned: true }));
  return { runtime: { ...runtime, listImages }, name };
}

const cgroupfsAdvice: Readonly<Record<string, string>> = {
  containerd: 'Set SystemdCgroup = false in its configuration',
  'cri-o': 'Set cgroup_manager = "cgroupfs" and conmon_cgroup = "pod" in its configuration',
  docker: 'Start Docker with --exec-opt native.cgroupdriver=cgroupfs',
};

import { Semaphore } from '@trireme/async';
import { messageOf } from '@trireme/base';
import type { ContainerRuntime, Logger } from '@trireme/ports';

interface UpgradeDeps {
  readonly logger: Logger;
  /** Undefined while the machine has no containerd. */
  installedVersion(): Promise<string | undefined>;
  restart(version: string): Promise<void>;
}

/**
 * A package of containerd, such as Docker's, replaces the programs and restarts only the machine's own service. The node's containerd
 * may not understand the new shim. So a sandbox that fails restarts containerd if the version has changed.
 */
export function withContainerdUpgrades<Runtime extends Pick<ContainerRuntime, 'runPodSandbox'>>(
  { logger, installedVersion, restart }: UpgradeDeps,
  runtime: Runtime,
  firstVersion: string | undefined,
): Runtime {
  const mutex = new Semaphore(1);
  let running = firstVersion;
  const follow = async (): Promise<void> => {
    const installed = await installedVersion();
    if (installed === undefined || installed === running) return;
    logger.log('info', "restarting the node's containerd, because another version is installed", {
      running,
      installed,
    });
    await restart(installed);
    running = installed;
  };
  const runPodSandbox: ContainerRuntime['runPodSandbox'] = (config, options) =>
    runtime.runPodSandbox(config, options).catch(async (error: unknown) => {
      await mutex
        .run(follow)
        .catch((failure: unknown) => logger.log('warn', 'containerd did not restart', { error: messageOf(failure) }));
      throw error;
    });
  return { ...runtime, runPodSandbox };
}

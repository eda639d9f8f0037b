import { createHostPortRepair } from '@trireme/adapter-containerd';
import { messageOf } from '@trireme/base';
import { type CancelSignal, type ContainerRuntime, type Logger, sleep, type Time } from '@trireme/ports';

const everyMs = 30_000;

/** Restores the rules of pods' host ports that another program has deleted, until the signal aborts. */
export async function keepHostPorts(
  { time, logger, runtime }: { readonly time: Time; readonly logger: Logger; readonly runtime: ContainerRuntime },
  place: { readonly cniNetwork: string; readonly cniBin: string },
  signal: CancelSignal,
): Promise<void> {
  const readySandboxes = async () =>
    (await runtime.listPodSandboxes()).filter(({ ready }) => ready).map(({ id }) => id);
  const repair = createHostPortRepair({ ...place, readySandboxes });
  while (!signal.aborted) {
    try {
      const { length: pods } = await repair();
      if (pods > 0) logger.log('warn', 'another program deleted the rules of host ports; restored them', { pods });
    } catch (error) {
      logger.log('warn', 'cannot check the rules of host ports, retrying', { error: messageOf(error) });
    }
    await sleep(time, everyMs, signal);
  }
}

import { ensureKubeconfig } from '@trireme/adapter-credentials';
import { messageOf } from '@trireme/base';
import { caBundle } from '@trireme/membership';
import type { HeldSecrets } from '@trireme/membership/host';
import type { Logger, Time } from '@trireme/ports';

const everyMs = 60_000;
/** A clock that was set can make the certificate invalid at once, so it is read more often than the file. */
const clockCheckMs = 5000;

/** Writes the administrator's kubeconfig of a member, and keeps it valid while the member runs. */
export async function keepKubeconfig(
  { time, logger }: { readonly time: Time; readonly logger: Logger },
  { held, record: { clusterName } }: { readonly held: HeldSecrets; readonly record: { readonly clusterName: string } },
  file: string,
  server: string,
): Promise<void> {
  let writtenMs = 0;
  const write = (): Promise<void> => {
    const secrets = held.current();
    writtenMs = time.now();
    return ensureKubeconfig(file, { clusterName, server, ca: secrets.ca, caPem: caBundle(secrets), nowMs: writtenMs });
  };
  const writeLater = (): void => {
    const failed = (error: unknown): void => {
      logger.log('warn', 'cannot renew the kubeconfig, retrying', { file, error: messageOf(error) });
    };
    time.after(clockCheckMs, () => {
      if (Math.abs(time.now() - writtenMs) < everyMs) writeLater();
      else void write().catch(failed).then(writeLater);
    });
  };
  await write();
  writeLater();
  held.onChange(write);
}

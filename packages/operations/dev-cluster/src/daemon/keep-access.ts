import { readFileSync } from 'node:fs';
import { certificateServes } from '@trireme/adapter-credentials';
import { messageOf } from '@trireme/base';
import { trustIdOf } from '@trireme/membership';
import { type Logger, sleep, type Time } from '@trireme/ports';
import type { ClusterSpec } from '../cluster-spec.ts';
import type { Home } from '../home.ts';
import { readClusterSecrets, refreshAccess } from '../refresh-access.ts';

const everyMs = 5000;

/** Renews the administrator's certificate and kubeconfigs while the cluster runs. */
export async function keepAccess(
  { time, logger }: { readonly time: Time; readonly logger: Logger },
  home: Home,
  spec: ClusterSpec,
  signal: AbortSignal,
): Promise<void> {
  let refreshed: string | undefined;
  for (await sleep(time, everyMs, signal); !signal.aborted; await sleep(time, everyMs, signal)) {
    try {
      const secrets = readClusterSecrets(home, spec);
      const trustId = secrets && trustIdOf(secrets);
      const isDue = !certificateServes(readFileSync(home.etcdClient.cert, 'utf8'), {}, time.now());
      if (!secrets || (!isDue && trustId === refreshed)) continue;
      await refreshAccess(home, spec, secrets, time.now());
      refreshed = trustId;
    } catch (error) {
      logger.log('debug', "cannot renew the administrator's access, retrying", { error: messageOf(error) });
    }
  }
}

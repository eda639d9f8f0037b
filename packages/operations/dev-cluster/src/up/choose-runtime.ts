import type { HostVerdict } from '@trireme/adapter-containerd';
import type { Progress } from '@trireme/adapter-terminal';
import { CodedError } from '@trireme/base';
import { installPackages } from '@trireme/machine/host-check';
import type { ClusterSpec } from '../cluster-spec.ts';
import type { UpOptions } from './up-options.ts';

/** Chooses real containers if this machine can run them, unless the user asks for simulated ones. */
export function chooseRuntime(options: UpOptions, host: HostVerdict, progress: Progress): ClusterSpec['runtime'] {
  const why = host.reasons.join(', ');
  if (options.runtime === 'simulated' || (options.runtime === undefined && !host.capable)) {
    const reason = options.runtime === 'simulated' ? '--runtime simulated' : why;
    progress.line(`The nodes are simulated (${reason}): pods start, log and exit, but nothing really runs.`);
    return 'simulated';
  }
  if (!host.capable) {
    throw new CodedError('no-containers', `real containers cannot run here: ${why}. Use --runtime simulated`);
  }
  return 'containerd';
}

/**
 * Installs the system packages that real nodes need. Throws 'packages-missing' if installing is not allowed or fails.
 */
export async function installMissing(
  options: UpOptions,
  host: HostVerdict,
  progress: Progress,
  exists: boolean,
): Promise<void> {
  if (host.ready) return;
  const missing = host.missingPackages.join(' ');
  if (!options.install || !host.capable) {
    const instead = exists
      ? `create the cluster again: ./trireme down --purge --name ${options.name}`
      : 'use --runtime simulated';
    throw new CodedError(
      'packages-missing',
      `real nodes cannot run now: ${host.reasons.join(', ')}. Correct that, or ${instead}`,
    );
  }
  progress.line(`Installing: ${missing}`);
  await progress.stage('install system packages', (note) => installPackages(host.missingPackages, note));
}

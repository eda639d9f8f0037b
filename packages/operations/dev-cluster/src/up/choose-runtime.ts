import type { HostVerdict } from '@trireme/adapter-containerd';
import type { Progress } from '@trireme/adapter-terminal';
import { CodedError, messageOf } from '@trireme/base';
import { installPackages } from '@trireme/machine/host-check';
import type { ClusterSpec } from '../cluster-spec.ts';
import { type FoundEngine, findEngine } from '../containers/find-engine.ts';
import type { UpOptions } from './up-options.ts';

export interface NodeChoice extends Pick<ClusterSpec, 'runtime' | 'driver'> {
  readonly found?: FoundEngine;
}

/** Chooses direct nodes if this machine can run them, else nodes in the containers of an engine, else simulated ones. */
export async function chooseRuntime(
  { runtime, driver, nodes }: Pick<UpOptions, 'runtime' | 'driver' | 'nodes'>,
  host: Pick<HostVerdict, 'capable' | 'reasons'>,
  progress: Pick<Progress, 'line'>,
  find = findEngine,
): Promise<NodeChoice> {
  const simulate = (reason: string): NodeChoice => {
    progress.line(`The nodes are simulated (${reason}): pods start, log and exit, but nothing really runs.`);
    return { runtime: 'simulated' };
  };
  if (runtime === 'simulated') return simulate('--runtime simulated');
  const program = driver === 'direct' ? undefined : driver;
  if (!program && host.capable) return { runtime: 'containerd' };
  const reasons = program ? [] : [host.reasons.join(', ')];
  if (program || (driver !== 'direct' && nodes !== 0)) {
    try {
      const found = await find(program);
      return { runtime: 'containerd', driver: found.engine.program, found };
    } catch (error) {
      reasons.push(messageOf(error));
    }
  }
  const why = reasons.join('; ');
  if (!program && runtime === undefined) return simulate(why);
  throw new CodedError(
    'no-containers',
    program ? `--driver ${program}: ${why}` : `real containers cannot run here: ${why}. Use --runtime simulated`,
  );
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

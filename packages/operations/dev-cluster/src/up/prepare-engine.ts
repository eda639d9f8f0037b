import { randomBytes } from 'node:crypto';
import type { Progress } from '@trireme/adapter-terminal';
import { CodedError, messageOf } from '@trireme/base';
import type { ClusterEngine, ClusterSpec } from '../cluster-spec.ts';
import { mountsOf } from '../containers/container-plan.ts';
import { findEngine, inspectEngine } from '../containers/find-engine.ts';
import { ensureNodeImage } from '../containers/images.ts';
import { probeEngine } from '../containers/probe-engine.ts';
import { homeOf } from '../home.ts';
import { hasKeeper } from '../keeper-lock.ts';
import type { NodeChoice } from './choose-runtime.ts';
import type { UpOptions } from './up-options.ts';

/** Finds the engine for the cluster's nodes or registry, builds the image of nodes, and tries it. Undefined if none is needed. */
export async function prepareEngine(
  options: UpOptions,
  known: ClusterSpec | undefined,
  { runtime, driver, found: chosen }: NodeChoice,
  progress: Progress,
): Promise<ClusterEngine | undefined> {
  const wanted = { ...known, ...options };
  if (runtime === 'simulated' && (wanted.registry || wanted.mount?.length))
    throw new CodedError('no-containers', '--registry and --mount need real nodes, and these are simulated');
  if (options.registryPort && !wanted.registry) throw new CodedError('no-registry', '--registry-port needs --registry');
  if (!driver && !wanted.registry) return known?.engine;
  const refuse = (cause: unknown): never => {
    const part = driver ? 'nodes' : 'registry';
    const next = `Start the engine, and run ./trireme up again${driver ? '' : ', or use --registry=false'}`;
    throw new CodedError('no-engine', `start the ${part} of ${options.name}: ${messageOf(cause)}. ${next}`, { cause });
  };
  const found = chosen ?? (await (known?.engine ? inspectEngine(known.engine) : findEngine(undefined)).catch(refuse));
  const engine = known?.engine ?? { ...found.engine, id: randomBytes(4).toString('hex') };
  // A running cluster keeps its image, also if this program is another version.
  if (!driver || (known && (await hasKeeper(homeOf(known.name))))) return engine;
  const nodeImage = await ensureNodeImage(found, progress);
  const facts = await progress.stage(`try a container in ${driver}`, () =>
    probeEngine(engine, nodeImage, mountsOf(wanted)),
  );
  return { ...engine, nodeImage, ...facts };
}

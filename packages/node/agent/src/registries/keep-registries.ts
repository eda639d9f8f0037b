import { RetryLoop, type TaskGroup, untilAborted } from '@trireme/async';
import { messageOf } from '@trireme/base';
import { type ClientDeps, createEventRecorder, createInformerFactory } from '@trireme/client';
import { type NodeFiles, sleep } from '@trireme/ports';
import {
  loopbackAddresses,
  noRegistries,
  type Registries,
  type RegistriesReport,
  registriesAnnotation,
  registriesIn,
} from '@trireme/registries';
import { registriesSecret } from '@trireme/rules/nodes';
import { nodes, secrets } from '@trireme/schema/resources';
import type { Secret } from '@trireme/schema/types/core/v1';
import { createLoopbackRelays } from './loopback-relays.ts';
import { writeHostsFiles } from './write-hosts-files.ts';

export interface RegistriesDeps extends ClientDeps {
  readonly files: NodeFiles;
  readonly tasks: Pick<TaskGroup, 'start'>;
}

export interface RegistriesOptions {
  readonly nodeName: string;
  /** containerd's directory of registries. Undefined for a runtime that the node does not configure. */
  readonly directory: string | undefined;
  /** For a node of `up`: the URL of the proxy that leads to the machine's loopback. */
  readonly loopbackProxy: string | undefined;
}

/** Servers of older releases do not let nodes read the settings, and pulls must work with them too. */
const firstReadMs = 15_000;
/** Follows changes that an administrator makes to the node's files. */
const resyncMs = 60_000;

/** Applies the cluster's settings for registries on this node, and reports the result. Returns a reader of the current settings. */
export function keepRegistries(deps: RegistriesDeps, options: RegistriesOptions): () => Promise<Registries> {
  const { time, logger } = deps;
  const { name, namespace } = registriesSecret;
  const informer = createInformerFactory(deps).informer(secrets, { namespace, fieldSelector: `metadata.name=${name}` });
  const relays = options.loopbackProxy ? createLoopbackRelays(new URL(options.loopbackProxy), logger) : undefined;
  const report = createReporter(deps, options.nodeName);
  const applied = Promise.withResolvers<void>();
  let current = noRegistries;

  const apply = async (secret: Secret | undefined): Promise<readonly string[]> => {
    const read = tryReading(secret);
    // The cause can quote a password, so only those who may read the Secret see it.
    if (!read) return ['the settings are not valid, so the node keeps its former ones. See: trireme registries show'];
    current = read.registries;
    return [
      ...(read.warnings.length > 0 ? ['some keys have no effect. See: trireme registries show'] : []),
      ...((await relays?.keep(loopbackAddresses(current))) ?? []),
      ...(await configureRuntime(deps.files, options.directory, current, secret)),
    ];
  };
  const loop = new RetryLoop(time, {
    async run() {
      const secret = informer.lister.get(name, namespace);
      const problems = await apply(secret).catch((error: unknown) => [`write the settings: ${messageOf(error)}`]);
      applied.resolve();
      await report(secret && { version: secret.metadata.resourceVersion ?? '', problems });
      return { afterMs: secret || problems.length > 0 ? resyncMs : undefined };
    },
    onFailure: (error) =>
      logger.log('warn', 'reporting the registries failed and will be retried', { error: messageOf(error) }),
    retry: { initialMs: 1000, maxMs: resyncMs },
  });

  deps.tasks.start('follow the settings for registries', async (signal) => {
    const wake = (): void => loop.wake();
    void sleep(time, firstReadMs, signal).then(applied.resolve);
    await Promise.race([informer.whenSynced(), untilAborted(signal)]);
    if (!signal.aborted) {
      informer.subscribe({ added: wake, updated: wake, deleted: wake });
      wake();
    }
    await untilAborted(signal);
    informer.stop();
    await Promise.all([loop.stop(), relays?.keep([])]);
  });
  return () => applied.promise.then(() => current);
}

function tryReading(secret: Secret | undefined) {
  try {
    return registriesIn(secret);
  } catch {
    return undefined;
  }
}

async function configureRuntime(
  files: NodeFiles,
  directory: string | undefined,
  registries: Registries,
  secret: Secret | undefined,
) {
  if (directory) return writeHostsFiles(files, directory, registries, secret?.data ?? {});
  const needsFiles = ({ login: _login, ...rest }: object & { login?: unknown }) => Object.values(rest).some(Boolean);
  if (registries.mirrors.size === 0 && ![...registries.hosts.values()].some(needsFiles)) return [];
  return ['only passwords are applied, because the node has a container runtime with a configuration of its own'];
}

/** Keeps the annotation of the Node, and records an event for each new problem. */
function createReporter(deps: RegistriesDeps, nodeName: string) {
  const recorder = createEventRecorder(deps, { component: 'kubelet', host: nodeName });
  const resource = deps.client.resource(nodes);
  return async (report: RegistriesReport | undefined): Promise<void> => {
    const node = await resource.get({ name: nodeName });
    const text = report && JSON.stringify(report);
    if (node.metadata.annotations?.[registriesAnnotation] === text) return;
    const body = { metadata: { annotations: { [registriesAnnotation]: text ?? null } } };
    await resource.patch({ name: nodeName }, { type: 'merge', body });
    for (const problem of report?.problems ?? []) {
      recorder.event({ kind: 'Node', name: nodeName, uid: nodeName }, 'Warning', 'RegistriesNotApplied', problem);
    }
  };
}

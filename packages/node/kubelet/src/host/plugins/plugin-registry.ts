import { backoffMs, messageOf } from '@trireme/base';
import type { Clock, Logger, NodeFiles, PluginInfo, StorageDrivers } from '@trireme/ports';

/** Accepts the plugins of one type, such as storage drivers. */
export interface PluginHandler {
  /** Why the kubelet does not accept a plugin, in upstream's words. */
  problem(info: PluginInfo): string | undefined;
  /** Connects to the plugin. `info.endpoint` is never empty. */
  register(info: PluginInfo): Promise<RegisteredPlugin>;
}

export interface RegisteredPlugin {
  /** Called before `close` if the socket of the plugin is gone. If it throws, it is called again later. */
  remove?(): Promise<void>;
  close(): void;
}

/** The plugins whose sockets are in the directory for registrations. */
export interface PluginRegistry {
  /** Registers plugins whose sockets are new or replaced, and removes plugins whose sockets are gone. */
  sync(): Promise<void>;
  close(): void;
}

export interface PluginRegistryDeps {
  /** Plugins of all types serve the same two calls. */
  readonly registration: Pick<StorageDrivers, 'pluginInfo' | 'notifyRegistration'>;
  /** By the type of the plugin: 'CSIPlugin'. */
  readonly handlers: ReadonlyMap<string, PluginHandler>;
  readonly files: NodeFiles;
  readonly time: Clock;
  readonly logger: Logger;
}

interface Socket {
  readonly identity: string;
  /** Absent while the registration fails. */
  readonly plugin?: RegisteredPlugin | undefined;
  readonly failures: number;
  readonly retryAtMs: number;
}

const retry = { initialMs: 500, maxMs: 120_000 };

export function createPluginRegistry(deps: PluginRegistryDeps, directory: string): PluginRegistry {
  const { files, time, logger } = deps;
  const sockets = new Map<string, Socket>();

  const look = async (path: string): Promise<void> => {
    const stat = await files.stat(path);
    if (stat?.type !== 'socket') return;
    const { identity } = stat;
    const known = sockets.get(path);
    const isSame = known?.identity === identity;
    if (isSame && (known.plugin || time.monotonic() < known.retryAtMs)) return;
    known?.plugin?.close();
    sockets.delete(path);
    try {
      sockets.set(path, { identity, plugin: await register(deps, path), failures: 0, retryAtMs: 0 });
    } catch (error) {
      const failures = isSame ? known.failures + 1 : 1;
      sockets.set(path, { identity, failures, retryAtMs: time.monotonic() + backoffMs(failures, retry) });
      logger.log('warn', 'registering a plugin failed and will be retried', { socket: path, error: messageOf(error) });
    }
  };

  const forget = async (path: string, { plugin }: Socket): Promise<void> => {
    await plugin?.remove?.();
    plugin?.close();
    sockets.delete(path);
  };

  return {
    async sync() {
      const paths = (await files.list(directory)).filter((name) => !name.startsWith('.'));
      const present = new Set(paths.map((name) => `${directory}/${name}`));
      for (const [path, socket] of sockets) if (!present.has(path)) await forget(path, socket);
      await Promise.all([...present].map(look));
    },
    close() {
      for (const { plugin } of sockets.values()) plugin?.close();
    },
  };
}

async function register({ registration, handlers }: PluginRegistryDeps, path: string): Promise<RegisteredPlugin> {
  const answer = await registration.pluginInfo(path);
  const info = { ...answer, endpoint: answer.endpoint || path };
  const refuse = async (reason: string): Promise<never> => {
    const message = `RegisterPlugin error -- ${reason}`;
    await registration.notifyRegistration(path, message).catch(() => undefined);
    throw new Error(message);
  };
  const handler = handlers.get(info.type);
  if (!handler) return refuse(`no handler registered for plugin type: ${info.type} at socket ${path}`);
  const problem = handler.problem(info);
  if (problem !== undefined) return refuse(`plugin validation failed with err: ${problem}`);
  let plugin: RegisteredPlugin | undefined;
  try {
    plugin = await handler.register(info);
    await registration.notifyRegistration(path);
    return plugin;
  } catch (error) {
    plugin?.close();
    return refuse(`plugin registration failed with err: ${messageOf(error)}`);
  }
}

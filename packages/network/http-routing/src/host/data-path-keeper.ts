import { joinObjectKey } from '@trireme/api-machinery';
import { equalJson } from '@trireme/base';
import type { Logger } from '@trireme/ports';
import type { HttpBackend } from '../http-backend.ts';
import type { HttpDataPath } from '../http-data-path.ts';
import { routedPorts } from '../routed-ports.ts';
import type { HttpListener, HttpRouting } from '../routing.ts';
import type { ServicePort } from '../service-port.ts';

/** The process that serves HTTP. It outlives the proxy, and keeps its last routing meanwhile. */
export interface DataPathProcess {
  /** Starts the process unless it runs. `stop` of the result closes only this connection. */
  connect(): HttpDataPath;
  /** Ends the process if it runs, also if an earlier proxy started it. */
  end(): Promise<void>;
}

export interface DataPathKeeperDeps {
  /** Runs only while there is a listener, so it costs nothing without an Ingress or a Gateway. */
  readonly dataPathProcess: DataPathProcess;
  /** Publishes the listeners that this node serves. */
  readonly publish: (listeners: readonly HttpListener[]) => Promise<void>;
  readonly logger: Logger;
}

/** Sends the data path those parts of its configuration that have changed. */
export interface DataPathKeeper {
  /** With `isForced`, an unchanged routing is sent too, which retries ports that were in use. */
  keepRouting(wanted: HttpRouting, isForced: boolean): Promise<void>;
  /** `isChanged` gets 'namespace/service'. */
  keepBackends(isChanged: (service: string) => boolean): void;
  /** The data path goes on serving. */
  disconnect(): Promise<void>;
}

export function createDataPathKeeper(
  { dataPathProcess, publish, logger }: DataPathKeeperDeps,
  backendOf: (port: ServicePort) => HttpBackend,
): DataPathKeeper {
  const sent = new Map<string, HttpBackend>();
  let dataPath: HttpDataPath | undefined;
  /** Undefined if the routing of the data path is not known. */
  let applied: HttpRouting | undefined;
  let ports: ReadonlyMap<string, ServicePort> = new Map();

  const keepBackends: DataPathKeeper['keepBackends'] = (isChanged) => {
    const changed = [...ports]
      .filter(([, { namespace, service }]) => isChanged(joinObjectKey(namespace, service)))
      .map(([key, port]) => [key, backendOf(port)] as const)
      .filter(([key, backend]) => !equalJson(sent.get(key), backend));
    for (const [key, backend] of changed) sent.set(key, backend);
    if (changed.length > 0) dataPath?.setBackends(changed);
  };
  const disconnect = async (): Promise<void> => {
    await dataPath?.stop();
    dataPath = undefined;
    sent.clear();
  };
  const apply = async (routing: HttpRouting): Promise<void> => {
    if (!dataPath || routing.listeners.length === 0) {
      await publish([]);
      await disconnect();
      return dataPathProcess.end();
    }
    const states = await dataPath.route(routing);
    for (const { port, problem } of states) {
      if (problem !== undefined) logger.log('warn', 'cannot serve HTTP on this node', { port, error: problem });
    }
    await publish(routing.listeners.filter((_, at) => states[at]?.problem === undefined));
  };

  return {
    keepBackends,
    disconnect,
    async keepRouting(wanted, isForced) {
      if (wanted.listeners.length > 0) dataPath ??= dataPathProcess.connect();
      ports = routedPorts(wanted);
      for (const key of sent.keys()) if (!ports.has(key)) sent.delete(key);
      // New rules must find their endpoints.
      keepBackends(() => true);
      if (!isForced && equalJson(wanted, applied)) return;
      applied = undefined;
      await apply(wanted);
      applied = wanted;
    },
  };
}

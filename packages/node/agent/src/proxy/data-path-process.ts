import { join } from 'node:path';
import { createSupervisor, type ProgramCommand, revisionOf } from '@trireme/adapter-supervisor';
import type { World } from '@trireme/adapter-system';
import type { DataPathProcess } from '@trireme/http-routing/host';
import type { HttpProxyOptions } from '../http-proxy/http-proxy-options.ts';
import { connectDataPath, type DataPathTarget } from './connect-data-path.ts';

const name = 'http-proxy';

/**
 * Runs the HTTP data path as a supervised process. It keeps its connections while the proxy restarts, and many requests delay
 * neither the DNS of the node nor its service rules.
 */
export function createDataPathProcess(
  world: World,
  program: ProgramCommand,
  {
    directory,
    nodeIp,
    socket,
    logsRequests,
    hasEgress,
    httpThreads = 1,
  }: Omit<HttpProxyOptions & DataPathTarget, 'revision'>,
): DataPathProcess {
  const supervisor = createSupervisor(world, { tableFile: join(directory, 'run', 'proxy.json') });
  const revision = revisionOf(program, [nodeIp, String(httpThreads)]);
  const flags = ['--directory', directory, '--node-ip', nodeIp, '--socket', socket, '--revision', revision];
  const args = [...program.args, name, ...flags, '--http-threads', String(httpThreads)];
  return {
    connect() {
      supervisor.keep({ name, command: program.node, args, logFile: join(directory, 'logs', `${name}.log`) });
      return connectDataPath(world.time, { socket, revision, logsRequests, hasEgress });
    },
    end: () => supervisor.drop(name),
  };
}

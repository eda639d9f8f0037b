import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DataPathProcess } from '@trireme/proxy-host';
import type { ProgramCommand } from '../../installation/this-program.ts';
import { createSupervisor } from '../../supervise/supervisor.ts';
import type { World } from '../../world.ts';
import type { HttpProxyOptions } from '../http-proxy/command-options.ts';
import { connectDataPath } from './connect-data-path.ts';

const name = 'http-proxy';

/**
 * Runs the HTTP data path as a supervised process. It keeps its connections while the proxy restarts, and many requests delay
 * neither the DNS of the node nor its service rules.
 */
export function createDataPathProcess(
  world: World,
  program: ProgramCommand,
  { directory, nodeIp, socket }: Omit<HttpProxyOptions, 'revision'>,
): DataPathProcess {
  const supervisor = createSupervisor(world, { tableFile: join(directory, 'run', 'proxy.json') });
  // The first file of the bundle names the others by hashes of their content, so it differs between versions.
  const revision = hash('sha256', `${nodeIp} ${readFileSync(program.args.at(-1) ?? '', 'utf8')}`).slice(0, 16);
  const flags = ['--directory', directory, '--node-ip', nodeIp, '--socket', socket, '--revision', revision];
  const args = [...program.args, name, ...flags];
  return {
    connect() {
      supervisor.keep({ name, command: program.node, args, logFile: join(directory, 'logs', `${name}.log`) });
      return connectDataPath(world.time, { socket, revision });
    },
    end: () => supervisor.drop(name),
  };
}

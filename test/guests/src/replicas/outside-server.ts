import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { type Done, eventually, run } from '@trireme/programs';
import type { Rig } from '../rig.ts';
import { routerAddress } from '../system-disk.ts';

/** The only server of the guests' cluster. It runs beside their router, because guests are slow. */
export interface OutsideServer {
  start(): Promise<void>;
  stop(): Promise<void>;
  /** Runs `trireme` with this cluster. Arguments are separated by spaces. */
  run(line: string, ...more: readonly string[]): Promise<Done>;
  /** As `run`, but returns the output, and throws if the command fails. */
  type(line: string, ...more: readonly string[]): Promise<string>;
  kubectl(line: string, ...more: readonly string[]): Promise<string>;
  apply(manifest: string): Promise<void>;
}

export function createOutsideServer({ nas, scratch, logs }: Rig): OutsideServer {
  const program = join(nas, 'download/trireme');
  const dataDirectory = join(scratch, 'server');
  const env = {
    TRIREME_EGRESS: 'off',
    TRIREME_HOME: join(scratch, 'home'),
    KUBECONFIG: join(dataDirectory, 'admin.kubeconfig'),
  };
  let kubectl = '';
  let stop = async (): Promise<unknown> => undefined;
  const outputOf = (line: string, { code, stdout, stderr }: Done): string => {
    if (code !== 0) throw new Error(`${line}\nended with ${code}:\n${stderr}${stdout}`);
    return stdout;
  };
  const server: OutsideServer = {
    async start() {
      const log = openSync(join(logs, 'server.log'), 'a');
      const args = ['server', '--no-config', '--data-dir', dataDirectory, '--advertise-address', routerAddress];
      const child = spawn(program, args, { env: { ...process.env, ...env }, stdio: ['ignore', log, log] });
      closeSync(log);
      const ended = once(child, 'exit');
      stop = async () => child.kill() && ended;
      kubectl ||= (await eventually('the server starts', () => server.type('kubectl --which'))).trim();
      await eventually('the server answers', () => server.kubectl('get --raw /readyz'));
    },
    stop: async () => void (await stop()),
    run: (line, ...more) => run(program, [...line.split(' '), ...more, '--data-dir', dataDirectory], { env }),
    type: async (line, ...more) => outputOf(line, await server.run(line, ...more)),
    kubectl: async (line, ...more) => outputOf(line, await run(kubectl, [...line.split(' '), ...more], { env })),
    apply: async (input) => void outputOf('kubectl apply', await run(kubectl, ['apply', '-f', '-'], { env, input })),
  };
  return server;
}

import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bundledProgram, type Done, eventually, freePorts, type Running, run, start } from '@trireme/programs';
import { expect } from 'vitest';

/** Runs the command, and servers on loopback, in a directory of their own. */
export interface Lab {
  path(name: string): string;
  /** Returns the path. */
  write(name: string, content: string | Uint8Array): string;
  /** The words of `line` are separated by spaces. */
  run(line: string): Promise<Done>;
  /** Returns the output, and fails unless the command succeeds. */
  type(line: string): Promise<string>;
  /** Returns the message, and fails unless the command does. */
  refusal(line: string): Promise<string>;
  /** Starts a server on the directory `name`, and resolves when it is ready. */
  startServer(name: string, flags?: string): Promise<Running & { readonly port: number }>;
  start(command: string, args: readonly string[]): Running;
  /** Ends all programs and removes the directory. */
  close(): Promise<void>;
}

export function createLab(): Lab {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-backup-'));
  const options = { cwd: directory, env: { TRIREME_HOME: join(directory, 'home'), TRIREME_EGRESS: 'off' } };
  const program = bundledProgram();
  const started: Running[] = [];
  const wordsOf = (line: string): string[] => [program, ...line.split(' ').filter(Boolean)];
  const lab: Lab = {
    path: (name) => join(directory, name),
    write(name, content) {
      writeFileSync(lab.path(name), content);
      return lab.path(name);
    },
    run: (line) => run(process.execPath, wordsOf(line), { ...options }),
    async type(line) {
      const { code, stdout, stderr } = await lab.run(line);
      expect(code, `${line}: ${stderr}`).toBe(0);
      return stdout;
    },
    async refusal(line) {
      const { code, stdout, stderr } = await lab.run(line);
      expect(code, `${line}: ${stdout}`).toBe(1);
      return stderr;
    },
    async startServer(name, flags = '') {
      // The machine that runs the tests may have a configuration file.
      const config = flags.includes('--config') ? '' : '--no-config';
      const [port = 0, peerPort] = await freePorts(2);
      const table = lab.path(`${name}/run/server.json`);
      rmSync(table, { force: true });
      const addresses = `--listen 127.0.0.1:${port} --peer-listen 127.0.0.1:${peerPort}`;
      const server = lab.start(
        process.execPath,
        wordsOf(`server --name ${name} --data-dir ${name} ${addresses} ${config} ${flags}`),
      );
      const ended = server.done.then(({ stdout, stderr }) =>
        expect.unreachable(`${name} has ended: ${stdout}${stderr}`),
      );
      // A server writes its process table when it is ready.
      await Promise.race([ended, eventually(`${name} is ready`, async () => existsSync(table) || undefined)]);
      return { ...server, port };
    },
    start(command, args) {
      const running = start(command, args, options);
      started.push(running);
      return running;
    },
    async close() {
      await Promise.allSettled(started.map((each) => each.stop()));
      rmSync(directory, { recursive: true, force: true });
    },
  };
  return lab;
}

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, closeSync, existsSync, openSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { minuteMs } from '@trireme/base';
import { outputOf } from '@trireme/ecosystem';
import { type Done, eventually, run } from '@trireme/programs';
import type { Card } from './network.ts';
import type { RunPlan } from './run-plan.ts';
import { user } from './system-disk.ts';

/** A Debian machine under User-Mode Linux. */
export interface Guest {
  readonly name: string;
  readonly address: string;
  /** Its port on the bridge of the guests. */
  readonly tap: string;
  /** Runs a line in the shell of `user`, over SSH. */
  run(line: string, input?: string): Promise<Done>;
  /** As `run`, but returns the output, and throws if the line fails. */
  type(line: string, input?: string): Promise<string>;
  /** The messages of the kernel and the journal since the last `powerOn`. */
  journal(): string;
  /** Returns at once. Each guest has a second disk, /dev/ubdb, with an empty file system. */
  powerOn(): Promise<void>;
  untilReachable(): Promise<void>;
  untilOff(): Promise<void>;
  /** Kills the kernel, so the guest loses all that it has not written to its disks. */
  powerOff(): Promise<void>;
  /** Asks logind to power off, and waits for that. */
  shutDown(): Promise<void>;
  /** Powers off. The next boot has new disks. */
  wipeDisks(): Promise<void>;
}

/** Guests are slow, and share few processors. */
export const limitMs = 15 * minuteMs;

/** Returns a guest that is off. */
export function createGuest(plan: RunPlan, name: string, card: Card, processor: number): Guest {
  const disks = { system: join(plan.scratch, `${name}.system`), data: join(plan.scratch, `${name}.data`) };
  const journalFile = join(plan.logs, `${name}.log`);
  let journalStart = 0;
  let keeper: ChildProcess | undefined;
  const isOn = (): boolean => keeper?.exitCode === null && keeper.signalCode === null;
  const ssh = (line: string, input = ''): Promise<Done> =>
    run('ssh', ['-F', plan.sshConfig, card.address, line], { input, timeoutMs: 2 * limitMs });
  const guest: Guest = {
    name,
    address: card.address,
    tap: card.tap,
    async run(line, input) {
      const startedAt = new Date().toISOString();
      const done = await ssh(line, input);
      const record = `${startedAt} ${name}$ ${line}\n${done.stderr}${done.stdout}\n[ended with ${done.code}]\n`;
      appendFileSync(join(plan.logs, 'commands.log'), record);
      return done;
    },
    async type(line, input) {
      const { code, stdout, stderr } = await guest.run(line, input);
      if (code !== 0) throw new Error(`${name}$ ${line}\nended with ${code}:\n${stderr}${stdout}`);
      return stdout;
    },
    journal: () => readFileSync(journalFile).subarray(journalStart).toString(),
    async powerOn() {
      if (!existsSync(disks.system)) {
        await outputOf('cp', ['--sparse=always', join(plan.system, 'system.img'), disks.system]);
        await outputOf('mke2fs', ['-q', '-t', 'ext4', disks.data, '16G']);
      }
      appendFileSync(journalFile, `--- power on at ${new Date().toISOString()}\n`);
      journalStart = readFileSync(journalFile).length;
      const options = [...kernelOptions(plan, name, card), `ubda=${disks.system}`, `ubdb=${disks.data}`];
      const output = openSync(journalFile, 'a');
      // Each process of the guest is a process here. In a PID namespace, they all end with the kernel.
      // Each of its system calls switches between two of them, which is twice as fast on one processor.
      const kernel = ['taskset', '--cpu-list', String(processor), join(plan.kernel, 'linux'), ...options];
      keeper = spawn('unshare', ['--pid', '--fork', '--kill-child', ...kernel], {
        env: { ...process.env, TMPDIR: plan.memory },
        stdio: ['ignore', output, output],
      });
      closeSync(output);
    },
    async untilReachable() {
      const ask = async () => (!isOn() || (await ssh('true')).code === 0 ? true : undefined);
      await eventually(`${name} answers`, ask, limitMs);
      if (!isOn()) throw new Error(`boot ${name}: its kernel has ended:\n${guest.journal().slice(-2000)}`);
    },
    async powerOff() {
      if (!keeper || !isOn()) return;
      process.kill(Number(readFileSync(`/proc/${keeper.pid}/task/${keeper.pid}/children`, 'utf8')), 'SIGKILL');
      await once(keeper, 'exit');
    },
    async shutDown() {
      // The connection may end before the answer.
      await guest.run('sudo systemctl poweroff');
      await guest.untilOff();
    },
    async untilOff() {
      await eventually(`${name} powers off`, async () => (isOn() ? undefined : true), limitMs);
    },
    async wipeDisks() {
      await guest.powerOff();
      for (const disk of Object.values(disks)) rmSync(disk, { force: true });
    },
  };
  return guest;
}

function kernelOptions(plan: RunPlan, name: string, { tap, mac }: Card): readonly string[] {
  return [
    'mem=2G',
    'root=/dev/ubda',
    'rw',
    'con=null',
    'con0=null,fd:1',
    `uml_dir=${plan.memory}`,
    `hostfs=${plan.nas}`,
    `vec0:transport=tap,ifname=${tap},mac=${mac},gro=1`,
    `systemd.hostname=${name}`,
    'systemd.show_status=no',
    // The kernel panics when a process with an io_uring, such as Node.js, starts a program.
    'sysctl.kernel.io_uring_disabled=2',
    // As in the kernels of distributions. The guests' resize2fs needs it.
    'bdev_allow_write_mounted=1',
  ];
}

/** For `ssh -F`. All guests have the host key of the image, and nobody else is on their network. */
export function sshConfigText(key: string): string {
  return `User ${user}
IdentityFile ${key}
IdentitiesOnly yes
BatchMode yes
LogLevel error
StrictHostKeyChecking no
UserKnownHostsFile /dev/null
ConnectTimeout 60
ServerAliveInterval 30
`;
}

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { namesIn, pathsIn } from '@trireme/adapter-system';
import { type Done, type RunOptions, run } from '@trireme/programs';
import { createImage, dropUnsyncedWrites, imageMount, untilUnmounted } from './disk-image.ts';

/** Arguments that contain spaces need a list. */
type Line = string | readonly string[];

const checkout = join(import.meta.dirname, '../../..');

/**
 * A simulated machine with its own processes, network, mounts, host name, /etc, /opt, /usr/local, /var/lib, /var/log and /run.
 * Commands start in the checkout.
 */
export interface Machine {
  readonly name: string;
  readonly address: string;
  /** The path of its /var/lib on the real machine, unless it has `diskImage`. */
  readonly disk: string;
  /** The path by which the test reads or writes a file of the machine, while the machine is on. */
  path(inside: string): string;
  /** Starts a program in the background; `log()` returns its output, and the journal. */
  start(line: Line): void;
  log(): string;
  run(line: Line, options?: RunOptions): Promise<Done>;
  /** Runs a command line and returns its output. Throws if it fails. */
  type(line: Line): Promise<string>;
  /** Kills all processes at once. /run, mounts, links and rules are lost; with `diskImage`, also writes that were not synced. */
  powerOff(): Promise<void>;
  /** Stops the services in order, then powers off. Needs systemd. */
  shutDown(): Promise<void>;
  /** Boots. With systemd, the enabled units start, after `prepare` has changed the machine. */
  powerOn(prepare?: () => Promise<unknown>): Promise<void>;
  /** Powers off and replaces the disk by a new one: no data, no installed program, no units. */
  wipeDisk(): Promise<void>;
  /** Takes effect at once, and stays after a boot. */
  setAddress(address: string): Promise<void>;
}

export interface MachineOptions {
  /** It has the stand-in in systemd/, which `setup` needs, and a new boot id at each boot. */
  readonly systemd: boolean;
  /** Its disk is a file system of its own, which forgets unsynced writes at a power cut. /var/log is not on it. */
  readonly diskImage?: boolean;
  /** Variables for its commands. Services get those of libfaketime. */
  readonly env?: Readonly<Record<string, string>>;
}

export interface MachinePlace extends MachineOptions {
  readonly name: string;
  readonly address: string;
  /** For its disk and its log. */
  readonly directory: string;
  /** Gives the network namespace of this process the link eth0. */
  plug(pid: string): Promise<void>;
}

const namespaces = ['--net', '--uts', '--mount', '--pid'];
const overlays = ['etc', 'opt', 'usr/local'];
// A machine's first process ends when its input closes, and all others end with it, so no process outlives the tests.
// It is a shell and not `cat`, because it must reap orphans.
const boot = `set -e
mount -t tmpfs tmpfs /run
disk=$1
if [ -f "$1.image" ]; then
  mount -t tmpfs tmpfs /dev/shm
  mkdir ${imageMount}
  mount -o loop,noinit_itable "$1.image" ${imageMount}
  disk=${imageMount}/disk
fi
for each in ${overlays.join(' ')}; do
  mount -t overlay overlay -o "lowerdir=/$each,upperdir=$disk.system/$each,workdir=$disk.system/scratch/$each" "/$each"
done
mount --bind "$1.system/log" /var/log
mount --bind "$disk" /var/lib
[ -z "$2" ] || mount --bind "$2" /usr/local/bin/node
cat /proc/sys/kernel/random/uuid > /run/boot-id
[ -z "$2" ] || mount --bind /run/boot-id /proc/sys/kernel/random/boot_id
# As systemd does. These mounts are private to the machine until here, so it shares nothing with others.
mount --make-rshared /
hostname "$0"
echo up
cat
exit`;

/** Returns a machine that is off. */
export function createMachine({ name, directory, systemd, plug, ...place }: MachinePlace): Machine {
  const disk = join(directory, name);
  const system = `${disk}.system`;
  const image = `${disk}.image`;
  const logFile = `${disk}.log`;
  let { address } = place;
  let on: { readonly keeper: ChildProcess; readonly pid: string } | undefined;
  const pid = (): string => {
    if (!on) throw new Error(`${name} is off`);
    return on.pid;
  };
  const env = {
    // Each machine also has its own home directory, or they would find each other's clusters.
    TRIREME_HOME: '/var/lib/home',
    TRIREME_EGRESS: 'off',
    TRIREME_DRIVER: 'direct',
    // The tests may run under sudo, but the machines' user is root.
    SUDO_USER: '',
    // The developer's HTTPS_PROXY cannot reach the machines.
    NO_PROXY: '127.0.0.1,10.0.0.0/24',
    ...(systemd && { PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' }),
  };
  const inside = (words: readonly string[]) => [
    '--target',
    pid(),
    ...namespaces,
    'env',
    `--chdir=${checkout}`,
    ...Object.entries(place.env ?? {}).map((pair) => pair.join('=')),
    ...words,
  ];
  // Only a pipe needs a shell, which could change the words of other lines.
  const wordsOf = (line: Line): readonly string[] => {
    if (typeof line !== 'string') return line;
    return line.includes(' | ') ? ['sh', '-c', line] : line.split(' ');
  };
  const spawnInside = (words: readonly string[], output?: 'pipe'): ChildProcess => {
    const log = openSync(logFile, 'a');
    const child = spawn('nsenter', inside(words), {
      env: { ...process.env, ...env },
      stdio: ['ignore', output ?? log, log],
    });
    closeSync(log);
    return child;
  };
  appendFileSync(logFile, '');
  const machine: Machine = {
    name,
    disk,
    get address() {
      return address;
    },
    path: (path) => `/proc/${pid()}/root${path}`,
    start: (line) => void spawnInside(wordsOf(line)),
    log: () => [logFile, ...pathsIn(join(system, 'log/journal'))].map((file) => readFileSync(file, 'utf8')).join(''),
    run: (line, options) => run('nsenter', inside(wordsOf(line)), { ...options, env: { ...env, ...options?.env } }),
    async type(line) {
      const { code, stdout, stderr } = await machine.run(line);
      if (code !== 0) throw new Error(`${line} on ${name} ended with ${code}: ${stderr}`);
      return stdout;
    },
    async powerOn(prepare) {
      if (on) return;
      if (namesIn(system).length === 0) formatDisk(disk, systemd);
      if (place.diskImage && !existsSync(image)) await formatImage(image, systemd);
      const args = [...namespaces, '--fork', '--kill-child', '--mount-proc', 'sh', '-c', boot, name, disk];
      const keeper = spawn('unshare', [...args, systemd ? process.execPath : ''], {
        stdio: ['pipe', 'pipe', 'inherit'],
      });
      await untilUp(keeper, name);
      on = { keeper, pid: readFileSync(`/proc/${keeper.pid}/task/${keeper.pid}/children`, 'utf8').trim() };
      await plug(on.pid);
      for (const line of ['link set lo up', 'link set eth0 up']) await machine.type(`ip ${line}`);
      await machine.setAddress(address);
      await prepare?.();
      if (systemd) await untilUp(spawnInside(['node', join(import.meta.dirname, 'systemd/manager.ts')], 'pipe'), name);
    },
    async powerOff() {
      const keeper = on?.keeper;
      if (keeper?.exitCode !== null || keeper.signalCode !== null) {
        on = undefined;
        return;
      }
      if (place.diskImage) {
        // The processes live a moment longer than their disk. No other machine may hear of their errors.
        await machine.type('ip link set eth0 down');
        await dropUnsyncedWrites(image, machine.path(imageMount));
      }
      on = undefined;
      keeper.stdin?.end();
      await once(keeper, 'exit');
      if (place.diskImage) await untilUnmounted(image);
    },
    async shutDown() {
      await machine.type('systemctl poweroff');
      if (place.diskImage) await machine.type(`sync -f ${imageMount}`);
      await machine.powerOff();
    },
    async wipeDisk() {
      await machine.powerOff();
      for (const each of [disk, system, image]) rmSync(each, { recursive: true, force: true });
    },
    async setAddress(next) {
      address = next;
      if (on)
        for (const line of ['-4 address flush', `address add ${next}/24`]) await machine.type(`ip ${line} dev eth0`);
    },
  };
  return machine;
}

/** Resolves at the first output of the process. */
export function untilUp(child: ChildProcess, name: string): Promise<void> {
  return new Promise((resolve, reject) => {
    child.stdout?.once('data', () => resolve());
    child.once('error', reject).once('exit', (code) => reject(new Error(`boot ${name}: ended with ${code}`)));
  });
}

async function formatImage(image: string, systemd: boolean): Promise<void> {
  const files = `${image}.files`;
  formatDisk(join(files, 'disk'), systemd);
  await createImage(image, files);
  rmSync(files, { recursive: true });
}

/** With systemd, Node.js is the system's, so that `setup` links it instead of copying it. */
function formatDisk(disk: string, systemd: boolean): void {
  const system = `${disk}.system`;
  const directories = [
    ...overlays,
    ...overlays.map((each) => `scratch/${each}`),
    'log',
    'usr/local/bin',
    'etc/systemd/system',
  ];
  for (const each of [disk, ...directories.map((path) => join(system, path))]) mkdirSync(each, { recursive: true });
  if (!systemd) return;
  const client = join(import.meta.dirname, 'systemd/client.ts');
  // Without it, each call would spend most of its time on removing types.
  const cache = join(checkout, 'dist/compile-cache');
  writeFileSync(join(system, 'usr/local/bin/node'), '');
  for (const program of ['systemctl', 'journalctl']) {
    const script = `#!/bin/sh\nNODE_COMPILE_CACHE='${cache}' exec /usr/local/bin/node '${client}' ${program} "$@"\n`;
    writeFileSync(join(system, 'usr/local/bin', program), script, { mode: 0o755 });
  }
}

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { minuteMs } from '@trireme/base';
import { type Done, run } from '@trireme/programs';

/** A Debian system with its own files, processes and network. Its network has only the loopback. */
export interface Box {
  /** Of its first process, as this machine sees it. */
  readonly pid: number;
  /** Runs a line in a shell, in the home of the user. Default: ada. */
  run(line: string, user?: 'ada' | 'root'): Promise<Done>;
  /** As `run`, but returns the output, and throws if the line fails. */
  type(line: string, user?: 'ada' | 'root'): Promise<string>;
  /** Kills all its processes. Its files stay for the next `bootBox`. */
  powerOff(): Promise<void>;
}

export interface BoxOptions {
  readonly name: string;
  readonly system: string;
  /** Holds the box's changes to the system. Its directory `shared` is /shared in all boxes. */
  readonly scratch: string;
  /** The directories of its cgroup, which becomes its root. */
  readonly cgroups: readonly string[];
  /** A line for root to run in the background, in that cgroup. */
  readonly service: string;
}

const path = 'PATH=/usr/local/bin:/usr/sbin:/usr/bin';

const boot = `
read -r pid _ </proc/self/stat
cd "$SCRATCH/$NAME"
mkdir -p upper work root engine home
mount -t overlay overlay -o "lowerdir=$SYSTEM,upperdir=upper,workdir=work" root
mkdir -p root/shared root/old root/var/lib/docker root/var/lib/containers
mount --bind ../shared root/shared
# Containers cannot have their overlays on an overlay.
for each in docker containers; do mkdir -p engine/$each; mount --bind engine/$each root/var/lib/$each; done
chown 1000:1000 home; mount --bind home root/home/ada
mount -t proc proc root/proc; mount -t sysfs sysfs root/sys; mount -t tmpfs -o mode=755 tmpfs root/run
mount -t tmpfs -o mode=755 tmpfs root/dev
cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty /dev/fd /dev/stdin /dev/stdout /dev/stderr root/dev
mkdir root/dev/pts root/dev/net; mkdir -m 1777 root/dev/shm; mknod -m 666 root/dev/net/tun c 10 200
mount -t devpts -o ptmxmode=666 devpts root/dev/pts; ln -s pts/ptmx root/dev/ptmx
grep ' /sys/fs/cgroup' /proc/mounts | while read -r _ at type options _; do
  mkdir -p "root$at"; mount -t "$type" -o "$options,rw" "$type" "root$at"
done
cd root; pivot_root . old; cd /; hash -r; umount -l /old; mount --make-rshared /
if [ -f /sys/fs/cgroup/cgroup.controllers ]; then
  mkdir -p /sys/fs/cgroup/init; echo 1 >/sys/fs/cgroup/init/cgroup.procs
  for each in $(cat /sys/fs/cgroup/cgroup.controllers); do echo "+$each" >/sys/fs/cgroup/cgroup.subtree_control; done
fi
hostname "$NAME"; ip link set lo up
echo "127.0.0.1 localhost $NAME" >/etc/hosts; echo 'nameserver 127.0.0.1' >/etc/resolv.conf
sh -c "$SERVICE" >>"/shared/$NAME.log" 2>&1 &
echo "$pid"
# The box ends with the process that has started it.
exec tini -- cat
`;

export async function bootBox({ name, system, scratch, cgroups, service }: BoxOptions): Promise<Box> {
  mkdirSync(join(scratch, name), { recursive: true });
  const enter = 'for each; do echo $$ >"$each/cgroup.procs"; done; exec unshare --cgroup sh -ec "$0"';
  const variables = [path, `NAME=${name}`, `SYSTEM=${system}`, `SCRATCH=${scratch}`, `SERVICE=${service}`];
  const namespaces = ['--mount', '--net', '--pid', '--uts', '--ipc'];
  const args = [...namespaces, '--kill-child', 'env', '-i', ...variables, 'sh', '-ec', enter, boot, ...cgroups];
  const child = spawn('unshare', args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const ended = once(child, 'exit');
  const pid = Number(await Promise.race([once(child.stdout, 'data'), ended.then(() => 0)]));
  if (!pid) throw new Error(`boot ${name}: it has ended`);
  const box: Box = {
    pid,
    async run(line, user = 'ada') {
      const asUser = ['setpriv', `--reuid=${user}`, `--regid=${user}`, '--init-groups'];
      const env = ['env', '-i', path, `HOME=${user === 'root' ? '/root' : '/home/ada'}`, 'TRIREME_EGRESS=off'];
      const shell = ['sh', '-ec', `cd; [ ! -f .env ] || . ./.env\n${line}`];
      const all = [`--target=${pid}`, ...namespaces, '--cgroup', ...asUser, ...env, ...shell];
      const done = await run('nsenter', all, { timeoutMs: 20 * minuteMs });
      if (process.env.TRIREME_VERBOSE) console.error(`${name}$ ${line}\n${done.stderr}${done.stdout}`);
      return done;
    },
    async type(line, user) {
      const { code, stdout, stderr } = await box.run(line, user);
      if (code !== 0) throw new Error(`${name}$ ${line}\nended with ${code}:\n${stderr}${stdout}`);
      return stdout;
    },
    async powerOff() {
      child.stdin.end();
      await ended;
    },
  };
  return box;
}

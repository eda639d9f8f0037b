import { readdirSync } from 'node:fs';
import { isDirectory } from '@trireme/adapter-system';
import { CodedError, messageOf } from '@trireme/base';
import type { ClusterEngine } from '../cluster-spec.ts';
import { bindArgs, modulesArgs, nodeRights } from './container-plan.ts';
import { askEngine, type Engine } from './engine.ts';

/** Prints a word for each feature of the kernel that it finds, `unseen=N` for each argument that is no file, and the time. */
const probeScript = `
modprobe -qa br_netfilter nf_tables overlay 2>/dev/null
cat /sys/fs/cgroup/cgroup.controllers 2>/dev/null || ls /sys/fs/cgroup
nft add table ip probe 2>/dev/null && echo nf_tables
[ -e /proc/sys/net/bridge/bridge-nf-call-iptables ] && echo br_netfilter
n=0; for path; do [ -e "$path" ] || [ -L "$path" ] || echo unseen=$n; n=$((n+1)); done
date +%s%3N
`;

const maxLagMs = 60_000;
const shareAdvice = "If the engine runs in a virtual machine, share the directory in that machine's settings";

/** Why nodes would not work in a container that printed these words. */
export function probeObstacles(words: readonly string[], mounts: readonly string[], lagMs: number): readonly string[] {
  const missing = (...names: string[]): string => names.filter((name) => !words.includes(name)).join(' ');
  const [controllers, modules] = [missing('cpu', 'memory'), missing('nf_tables', 'br_netfilter')];
  return [
    controllers &&
      `its containers lack the cgroup controllers: ${controllers}. For an engine without root, write "[Service]" and "Delegate=yes" as two lines into /etc/systemd/system/user@.service.d/delegate.conf, and reboot`,
    modules && `its kernel has not loaded: ${modules}. Run on its machine: sudo modprobe -a ${modules}`,
    ...mounts.map((path, at) => words.includes(`unseen=${at}`) && `it sees other files in ${path}. ${shareAdvice}`),
    lagMs > maxLagMs && `its clock is ${Math.round(lagMs / 1000)} s behind. Restart its virtual machine`,
  ].flatMap((text) => text || []);
}

const ownDirectories =
  '/bin /dev /etc /lib /opt/trireme /proc /run /sbin /sys /usr/bin /usr/lib /usr/local/bin /var/lib/trireme';

export function hidesNodeFiles(mount: string): boolean {
  return mount === '/' || ownDirectories.split(' ').some((own) => `${own}/`.startsWith(`${mount}/`));
}

/** Tries a container like that of a node, because no engine reports these facts. Throws 'no-containers' with all obstacles. */
export async function probeEngine(
  engine: Engine,
  image: string,
  mounts: readonly string[],
): Promise<Pick<ClusterEngine, 'hasModules' | 'clockLagMs'>> {
  const refuse = (why: string): never => {
    throw new CodedError('no-containers', `run nodes in ${engine.program}: ${why}`);
  };
  for (const path of mounts) {
    if (hidesNodeFiles(path)) refuse(`${path} would hide their own files. Mount a directory below it`);
    if (!isDirectory(path)) refuse(`the directory ${path} does not exist. Create it, or use --mount none`);
  }
  const samples = mounts.map((path) => `${path}/${readdirSync(path)[0] ?? ''}`);
  const run = async (hasModules: boolean) => {
    const binds = [...(hasModules ? modulesArgs : []), ...mounts.flatMap((path) => bindArgs(path))];
    const args = ['run', '--rm', '--network=none', ...nodeRights(engine), ...binds, image];
    const startedMs = Date.now();
    const words = (await askEngine(engine, [...args, 'sh', '-c', probeScript, 'sh', ...samples])).split(/\s+/);
    return { hasModules, words, clockLagMs: Math.max(0, startedMs - Number(words.at(-1))) };
  };
  // A kernel without modules has no such directory.
  const { words, ...facts } = await run(true)
    .catch(() => run(false))
    .catch((error: unknown) => refuse(`${messageOf(error)}${mounts.length > 0 ? `\n${shareAdvice}` : ''}`));
  const obstacles = probeObstacles(words, mounts, facts.clockLagMs);
  return obstacles.length > 0 ? refuse(obstacles.join('; ')) : facts;
}

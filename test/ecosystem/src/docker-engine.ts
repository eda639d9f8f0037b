import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Machine } from '@trireme/machines';
import { eventually } from '@trireme/programs';
import { name, words } from './cluster.ts';
import { debianPackages } from './sources/debian.ts';

/** Docker on a simulated machine. */
export interface DockerEngine {
  /** Runs the client, and returns its output. */
  docker(args: string | readonly string[]): Promise<string>;
  /** Starts the machine's containerd, and then the daemon. */
  start(): Promise<void>;
  /** Stops both, and with them the containers. */
  stop(): Promise<void>;
}

interface DockerOptions {
  readonly suite: 'bookworm' | 'sid';
  /** The daemon has an iptables of its own with the legacy backend. */
  readonly legacy?: boolean;
  readonly flags?: readonly string[];
}

export const dockerSocket = 'unix:///run/docker.sock';
export const containerdSocket = '/run/containerd/containerd.sock';

/** Puts Docker of a Debian suite on the machine, and starts nothing. As with Docker's packages, its containerd replaces that on PATH. */
export async function installDocker(machine: Machine, options: DockerOptions): Promise<DockerEngine> {
  const { suite, legacy = false, flags = [] } = options;
  const packages = ['docker.io', 'containerd', ...(suite === 'sid' ? ['docker-cli'] : [])];
  const root = await debianPackages({ suite, packages });
  // A containerd that runs has remembered the path of its shim, and /usr/bin is that of the real machine.
  const install = `mount --bind "$0"/usr/bin/containerd-shim-runc-v2 "$(command -v containerd-shim-runc-v2)"
ln -sf "$0"/usr/bin/* "$0"/usr/sbin/* /usr/local/bin; mkdir /opt/docker`;
  await machine.type(['sh', '-ec', install, root]);
  for (const program of legacy ? ['iptables', 'ip6tables'] : [])
    await machine.type(`ln -s /usr/sbin/xtables-legacy-multi ${join('/opt/docker', program)}`);
  // Docker's package of containerd has this configuration.
  writeFileSync(machine.path('/opt/docker/containerd.toml'), 'disabled_plugins = ["cri"]\n');
  // Control groups are those of the real machine. This one ends with the cluster.
  const settings = { hosts: [dockerSocket], containerd: containerdSocket, 'cgroup-parent': `/trireme/${name}.docker` };
  writeFileSync(machine.path('/opt/docker/daemon.json'), JSON.stringify(settings));
  const docker: DockerEngine['docker'] = (args) => machine.type(['docker', '--host', dockerSocket, ...words(args)]);
  const launch = (...line: readonly string[]): void =>
    machine.start(['sh', '-c', 'echo $$ >/run/$0.id; PATH=/opt/docker:/usr/local/bin:$PATH exec $0 "$@"', ...line]);
  return {
    docker,
    async start() {
      launch('containerd', '--config=/opt/docker/containerd.toml');
      await eventually('containerd runs', () => machine.type(`ctr --address ${containerdSocket} version`));
      launch('dockerd', '--config-file=/opt/docker/daemon.json', '--exec-opt=native.cgroupdriver=cgroupfs', ...flags);
      await eventually('Docker runs', () => docker('ps'));
    },
    async stop() {
      const script = 'id=$(cat /run/$0.id); kill $id; tail --pid=$id -s 0.1 -f /dev/null';
      for (const program of ['dockerd', 'containerd']) await machine.type(['sh', '-ec', script, program]);
    },
  };
}

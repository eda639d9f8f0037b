import { chmodSync, copyFileSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ensureCgroup, readCgroupHierarchies, removeCgroup } from '@trireme/adapter-node-os';
import { baseImage } from '@trireme/dev-cluster';
import { eventually } from '@trireme/programs';
import { type Box, bootBox } from './box.ts';
import { baseArchive, systemWithEngines } from './systems.ts';

export const engines = ['docker', 'podman'] as const;
export type EngineName = (typeof engines)[number];

/** A laptop with the one file and the client of one engine, and a machine with that engine. They share only /shared. */
export interface Rig {
  readonly engine: EngineName;
  readonly laptop: Box;
  machine(): Box;
  /** Cuts the power of the engine's machine, runs `meanwhile`, and boots it. */
  restartMachine(meanwhile: () => Promise<unknown>): Promise<void>;
  close(): Promise<void>;
}

const socket = 'unix:///shared/engine.sock';

/** Podman's default limits need CAP_SYS_RESOURCE. */
const podmanLimits = `printf '[containers]\\ndefault_ulimits=["nofile=16384:16384", "nproc=16384:16384"]\\n'`;

const services = {
  docker: `dockerd --host ${socket}`,
  podman: `${podmanLimits} >/etc/containers/containers.conf; podman system service --time 0 ${socket}`,
};

const clientSetUp = {
  docker: `docker context inspect machine || docker context create machine --docker host=${socket}; docker context use machine`,
  podman: `${podmanLimits} >.podman; echo 'export CONTAINER_HOST=${socket} CONTAINERS_CONF=~/.podman' >.env`,
};

/** Keeps one socat for each line that `list` prints. */
const keepRelays = (list: string, addresses: string): string => `mkdir -p /run/relays; cd /run/relays
while sleep 1; do
  ports=$(${list})
  for port in $ports; do [ -e $port ] || { socat ${addresses} & echo $! >$port; }; done
  for port in $(ls); do echo "$ports" | grep -qx $port || { kill $(cat $port); rm $port; }; done
done`;

// As Colima does, these two bring the ports of the machine's loopback to that of the laptop.
const offerPorts = keepRelays(
  `ss -Hltn src 127.0.0.1 | awk '{ sub(/.*:/, "", $4); print $4 }'`,
  'UNIX-LISTEN:/shared/ports/$port,fork TCP:127.0.0.1:$port',
);
const takePorts = keepRelays(
  'ls /shared/ports',
  'TCP4-LISTEN:$port,bind=127.0.0.1,fork,reuseaddr UNIX:/shared/ports/$port',
);

export async function openRig(engine: EngineName, scratch: string, oneFile: string): Promise<Rig> {
  const [system, base] = [await systemWithEngines(), await baseArchive()];
  const shared = join(scratch, 'shared');
  mkdirSync(join(shared, 'ports'), { recursive: true });
  chmodSync(shared, 0o777);
  copyFileSync(base, join(shared, 'base.tar'));
  copyFileSync(oneFile, join(shared, 'trireme'));
  const hierarchies = await readCgroupHierarchies();
  const groupOf = (name: string): string => `/${basename(scratch)}-${name}`;
  const boxes = new Map<string, Box>();
  const boot = async (name: string, service: string): Promise<Box> => {
    await ensureCgroup(hierarchies, groupOf(name));
    // On version 2, a group that passes controllers on takes no process.
    const cgroups = hierarchies.mounts.map(({ path }) =>
      join(path, groupOf(name), hierarchies.mode === 'v2' ? 'box' : ''),
    );
    for (const each of cgroups) mkdirSync(each, { recursive: true });
    const box = await bootBox({ name, system, scratch, cgroups, service });
    boxes.set(name, box);
    return box;
  };
  const powerOff = async (name: string): Promise<void> => {
    await boxes.get(name)?.powerOff();
    await removeCgroup(hierarchies, groupOf(name));
  };
  const close = async () => void (await Promise.all(['laptop', 'machine'].map(powerOff)));
  const bootMachine = async (): Promise<Box> => {
    rmSync(join(shared, 'engine.sock'), { force: true });
    for (const port of readdirSync(join(shared, 'ports'))) rmSync(join(shared, 'ports', port));
    const box = await boot('machine', `(${services[engine]}) & ${offerPorts}`);
    const open = 'curl -sf --unix-socket /shared/engine.sock http://localhost/_ping; chmod 666 /shared/engine.sock';
    await eventually(`${engine} answers`, () => box.type(open, 'root'));
    return box;
  };
  try {
    let machine = await bootMachine();
    const laptop = await boot('laptop', takePorts);
    await laptop.type(`rm -f /usr/bin/${engine === 'docker' ? 'podman' : 'docker'}`, 'root');
    await laptop.type(`${clientSetUp[engine]}; ln -sf /shared/trireme trireme`);
    const path = 'ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
    await laptop.type(
      `${engine} image inspect ${baseImage} >/dev/null || ${engine} import --change '${path}' /shared/base.tar ${baseImage}`,
    );
    const restartMachine: Rig['restartMachine'] = async (meanwhile) => {
      await powerOff('machine');
      await meanwhile();
      machine = await bootMachine();
    };
    return { engine, laptop, machine: () => machine, restartMachine, close };
  } catch (error) {
    await close();
    throw error;
  }
}

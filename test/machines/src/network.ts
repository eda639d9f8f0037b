import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathsIn } from '@trireme/adapter-system';
import { run } from '@trireme/programs';
import { createMachine, type Machine, type MachineOptions, untilUp } from './machine.ts';

/** An isolated network 10.0.0.0/24 with the machines of one cluster. */
export interface Network {
  readonly machines: readonly Machine[];
  /** Boots a machine with the next address. */
  add(name: string, options: MachineOptions): Promise<Machine>;
  /** Ends all machines, and removes their disks and control groups. */
  close(): Promise<void>;
}

/**
 * `clusterName` must be the name of the cluster on the machines, and no other test may use it: control groups are named by it, and
 * they are those of the real machine.
 */
export async function createNetwork(clusterName: string): Promise<Network> {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-machines-'));
  const hub = spawn('unshare', ['--net', 'sh', '-c', 'ip link add hub up type bridge && echo up && exec cat'], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  await untilUp(hub, 'the switch');
  const machines: Machine[] = [];
  let ports = 0;
  return {
    machines,
    async add(name, options) {
      const ordinal = machines.length + 1;
      // A machine keeps its hardware address, so that the ARP caches of the others stay valid across its boots.
      const link = `eth0 address 02:00:00:00:00:${ordinal.toString(16).padStart(2, '0')}`;
      const plug = async (pid: string): Promise<void> => {
        const line = `link add port${ports++} master hub up type veth peer name ${link} netns ${pid}`;
        const { code, stderr } = await run('nsenter', ['--target', String(hub.pid), '--net', 'ip', ...line.split(' ')]);
        if (code !== 0) throw new Error(`ip ${line}: ${stderr}`);
      };
      if (options.systemd) occupyParentCgroup(clusterName);
      const machine = createMachine({ ...options, name, address: `10.0.0.${ordinal}`, directory, plug });
      machines.push(machine);
      await machine.powerOn();
      return machine;
    },
    async close() {
      for (const machine of machines) await machine.powerOff();
      hub.stdin.end();
      await once(hub, 'exit');
      rmSync(directory, { recursive: true });
      await run('find', ['/sys/fs/cgroup', '-depth', '-type', 'd', '-path', `*/trireme/${clusterName}*`, '-delete']);
    },
  };
}

/** `uninstall` removes the control group /trireme if it is empty. That group belongs to the real machine. */
function occupyParentCgroup(clusterName: string): void {
  const top = '/sys/fs/cgroup';
  const isHierarchy = (path: string): boolean => existsSync(join(path, 'cgroup.procs'));
  for (const hierarchy of isHierarchy(top) ? [top] : pathsIn(top).filter(isHierarchy))
    mkdirSync(join(hierarchy, 'trireme', `${clusterName}.machines`), { recursive: true });
}

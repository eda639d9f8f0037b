import { existsSync, readFileSync } from 'node:fs';
import { serviceFiles } from '@trireme/adapter-installation';
import { runCommand } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import { BadRequest } from '@trireme/membership';
import type { Role } from '../messages.ts';
import type { MachineState, PowerOrder, RebootNeed } from '../power-messages.ts';

/** Lets a member or node reboot its machine, or power it off. */
export interface MachinePower {
  state(): Promise<MachineState>;
  need(): Promise<RebootNeed>;
  /** Resolves when systemd has taken the order. */
  obey(order: PowerOrder): Promise<void>;
  /** The order that is ending this process. */
  taken(): PowerOrder | undefined;
}

export interface PowerSystem {
  exists(path: string): boolean;
  bootId(): string;
  readonly run: typeof runCommand;
}

const bootIdFile = '/proc/sys/kernel/random/boot_id';
const thisSystem: PowerSystem = {
  exists: existsSync,
  bootId: () => (existsSync(bootIdFile) ? readFileSync(bootIdFile, 'utf8').trim() : ''),
  run: runCommand,
};

/** Only the machine's own service obeys. No other process returns after the boot, and those of `up` do not own their machine. */
export function createMachinePower(role: Role, system = thisSystem): MachinePower {
  const { unitName, enabled } = serviceFiles(role === 'member' ? 'server' : 'agent');
  const commands = new Map([
    ['reboot', ['reboot']],
    ['poweroff', ['poweroff']],
  ]);
  if (role === 'node') commands.set('stop', ['stop', unitName]);
  let isService = false;
  let taken: PowerOrder | undefined;
  const findObstacle = async (): Promise<string | undefined> => {
    if (!isService && system.exists('/run/systemd/system')) {
      const { stdout } = await system.run('systemctl', ['show', '--property=MainPID', unitName], { timeoutMs: 3000 });
      isService = stdout.split('\n').includes(`MainPID=${process.pid}`);
    }
    if (!isService) return `does not run as ${unitName}, so no boot would start it`;
    return system.exists(enabled) ? undefined : `would not start at boot (systemctl enable ${unitName})`;
  };
  return {
    state: async () => ({ bootId: system.bootId(), obstacle: await findObstacle(), isStopping: taken !== undefined }),
    need: async () => ({ isNeeded: await needsReboot(system) }),
    taken: () => taken,
    async obey(order) {
      const args = commands.get(order.type);
      if (!args || typeof order.id !== 'string' || !order.bootId)
        throw new BadRequest(`an order needs an id, a bootId, and one of the types ${[...commands.keys()].join(', ')}`);
      const obstacle = await findObstacle();
      if (obstacle) throw new BadRequest(`${order.type}: the ${role} ${obstacle}`);
      if (order.bootId !== system.bootId()) throw new BadRequest(`${order.type}: the order is for another boot`);
      if (taken?.type === order.type) return;
      if (taken) throw new CodedError('busy', `${order.type}: the ${role} has taken the order ${taken.type}`);
      // The signal of systemd can come before its answer.
      taken = order;
      const { code, stderr } = await system.run('systemctl', ['--no-block', ...args]);
      if (code === 0) return;
      taken = undefined;
      throw new CodedError('systemctl', `systemctl ${args.join(' ')}: ${stderr}`);
    },
  };
}

/** Of Debian and Ubuntu, and of SUSE. */
const markers = ['/run/reboot-required', '/run/reboot-needed'];

async function needsReboot({ exists, run }: PowerSystem): Promise<RebootNeed['isNeeded']> {
  if (markers.some((marker) => exists(marker))) return true;
  // Fedora, RHEL and their relatives write no marker.
  if (!exists('/etc/system-release')) return false;
  const { code, stdout, stderr } = await run('dnf', ['--disablerepo=*', 'needs-restarting', '-r']);
  if (code === 0) return false;
  // dnf also exits with 1 when it fails, as without the plugin.
  if (code === 1 && stdout.includes('Reboot is required')) return true;
  return `dnf needs-restarting -r ended with ${code}: ${stderr.split('\n')[0]}`;
}

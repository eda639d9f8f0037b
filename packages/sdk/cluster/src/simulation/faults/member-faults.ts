import type { ClusterMember } from '../../cluster-member.ts';
import { type ApiCall, isWrite } from '../api-links.ts';
import { type Fault, killAfterRequest, type Strike } from './fault.ts';
import { startInBackground } from './fault-effects.ts';

/** Prefers the members that lead the store or the controllers. */
function reserveMember({ cluster, random, reserve }: Strike): ClusterMember | undefined {
  const ready = cluster.members.filter((member) => member.ready);
  const leaders = ready.filter((member) => member.isLeader() || member.leads.controllers);
  return reserve(random.chance(0.6) ? leaders : ready);
}

export const memberCrash: Fault = async (strike) => {
  const member = reserveMember(strike);
  if (!member) return;
  const isOwnWrite = (call: ApiCall): boolean => call.client.startsWith(`${member.name}/`) && isWrite(call);
  await killAfterRequest(strike, isOwnWrite, member.kill);
  await strike.last(`${member.name} has lost power`);
  startInBackground(member.restart());
};

export const memberRestart: Fault = async (strike) => {
  const member = reserveMember(strike);
  if (!member) return;
  // A member that has not stopped by its restart is killed, as a service manager would do.
  void member.stop();
  await strike.last(`${member.name} is stopped`);
  startInBackground(member.restart());
};

export const memberPartition: Fault = async (strike) => {
  const { members, network } = strike.cluster;
  const member = members.length > 1 && strike.reserve([network]) && reserveMember(strike);
  if (!member) return;
  network.partition(members.flatMap((other, position) => (other === member ? [] : [BigInt(position + 1)])));
  await strike.last(`${member.name} is cut off from the other members`);
  network.heal();
};

export const slowDisk: Fault = async ({ disks, random, reserve, last }) => {
  const disk = reserve(disks);
  if (!disk) return;
  disk.slowMs = random.pick([30, 300, 3000]);
  await last(`each sync of member-${disks.indexOf(disk) + 1} takes ${disk.slowMs} ms`);
  disk.slowMs = 0;
};

export const fullDisk: Fault = async (strike) => {
  const member = reserveMember(strike);
  const disk = member && strike.disks[strike.cluster.members.indexOf(member)];
  if (!disk) return;
  disk.isFull = true;
  await strike.last(`the disk of ${member.name} is full`);
  disk.isFull = false;
};

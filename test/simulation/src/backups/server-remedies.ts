import { perform, prepareRecovery } from '@trireme/backup/engine';
import { drawMemberId } from '@trireme/store';
import { type Cluster, reaches, serverFor, votersOf } from './cluster.ts';
import type { Machine, Process } from './machine.ts';
import { runServer, stopServer } from './processes.ts';
import { downloadLatest, resticOf, restoreBackup } from './repository.ts';
import { dataDirectory, restorePortsOf } from './restore-ports.ts';
import { peerUrlOf, recordOf } from './server.ts';
import { giveUpWrites } from './store-truth.ts';

/** `setup` with the line of `trireme token`, and no flag for backups. It replaces a former member of that name. */
export async function join(cluster: Cluster, machine: Machine): Promise<void> {
  const { world } = cluster;
  const server = serverFor(cluster, machine);
  if (!server?.store.isLeader() || !reaches(machine, world.laptop.machine)) return;
  const { process, store } = server;
  const { name, disk } = machine;
  const id = drawMemberId(world.random);
  const others = await process.serve(async () => {
    const members = await store.members();
    for (const former of members.filter((each) => each.name === name)) await store.removeMember(former.id);
    await store.addMember({ id, name, peerUrls: [peerUrlOf(name)], isLearner: true, promoteWhenReady: true });
    return members.filter((each) => each.name !== name);
  });
  const peers = others.map((each) => ({ id: String(each.id), url: peerUrlOf(each.name) }));
  Object.assign(disk, { record: recordOf(machine, id, peers), secrets: process.machine.disk.secrets });
  world.note('joins', name);
  await runServer(cluster, machine);
}

/** The machines that still have the data of a voter, if they are no majority. Undefined while the operator cannot know that. */
export function survivorsOfLostMajority(cluster: Cluster): readonly Machine[] | undefined {
  const {
    world: { machines },
    servers,
  } = cluster;
  if (machines.some((machine) => !machine.isOn || (machine.disk.record && !servers.has(machine)))) return undefined;
  const voters = votersOf(cluster);
  const survivors = machines.filter(({ disk }) => voters.some(({ id }) => String(id) === disk.record?.id));
  return 2 * survivors.length > voters.length ? undefined : survivors;
}

/** "They must never start again with their data: delete it." Their volumes stay. */
function deleteOtherMembers({ world }: Cluster, kept: Machine): void {
  for (const machine of world.machines.filter((each) => each !== kept)) {
    stopServer(machine);
    machine.disk.stores.clear();
    machine.disk.backups.clear();
    Object.assign(machine.disk, { record: undefined, secrets: undefined, note: undefined, backupNotes: undefined });
  }
}

/** Runs a command that replaces the member's data. It returns the last revision that it has kept. */
async function whileStopped(
  cluster: Cluster,
  machine: Machine,
  work: (process: Process) => Promise<number>,
): Promise<void> {
  const process = machine.start('command');
  try {
    const revision = await process.serve(() => work(process));
    giveUpWrites(cluster.store, revision);
    for (const data of cluster.volumes.values()) {
      data.isForgotten ||= data.knownAt > revision;
      data.isUseForgotten ||= (data.usedAt ?? 0) > revision;
    }
  } finally {
    process.end();
    await runServer(cluster, machine);
  }
}

/** `trireme recover` */
export async function recover(cluster: Cluster, machine: Machine): Promise<void> {
  const revision = cluster.servers.get(machine)?.store.status().revision ?? 0;
  await whileStopped(cluster, machine, async (process) => {
    stopServer(machine);
    deleteOtherMembers(cluster, machine);
    const ports = restorePortsOf(process);
    await perform(
      ports,
      await prepareRecovery(ports, { destination: { type: 'server', directory: dataDirectory }, isGuarded: true }),
    );
    cluster.world.note('recoveries', `${machine.name} at revision ${revision}`);
    return revision;
  });
}

/** `trireme backup restore latest --force` */
export async function restoreLatest(cluster: Cluster, machine: Machine): Promise<void> {
  const { world } = cluster;
  await whileStopped(cluster, machine, async (process) => {
    const backup = await downloadLatest(world, resticOf(world, process));
    stopServer(machine);
    deleteOtherMembers(cluster, machine);
    const report = await restoreBackup(process, backup);
    world.note(
      'restores',
      `${backup.id} on ${machine.name}: revision ${report.restoredRevision} becomes ${report.revision}`,
    );
    return report.restoredRevision;
  });
}

import { formatBytes } from '@trireme/adapter-terminal';
import { diskWarning } from '@trireme/target';
import { type Check, findingsOf, limits, namesOf, spanText, unknownFor } from './finding.ts';

export const checkFreeSpace: Check = ({ members, nodes, freeDiskBytes }) => {
  const { warning, unmeasured } = findingsOf('disk');
  // All parts of a cluster of `up` share one disk.
  if (freeDiskBytes !== undefined) return diskWarning(freeDiskBytes) ? warning(diskWarning(freeDiskBytes)) : [];
  const pressed = nodes.filter(({ hasDiskPressure }) => hasDiskPressure);
  return [
    ...members.flatMap(({ name, health }) => {
      if (!health) return [];
      if (!health.disk) return unmeasured(`The free space of ${name} (it cannot measure its data directory).`);
      const { freeBytes, sizeBytes } = health.disk;
      if (freeBytes >= Math.max(limits.freeDiskBytes, sizeBytes * limits.freeDiskShare)) return [];
      const free = `${formatBytes(freeBytes)} of ${formatBytes(sizeBytes)}`;
      return warning(
        `The disk of member ${name} is filling: ${free} are free. Free some space, or it will refuse writes.`,
      );
    }),
    ...unknownFor(
      'disk',
      'The free space',
      nodes,
      ({ ready, hasDiskPressure }) => ready && hasDiskPressure === undefined && 'no condition DiskPressure',
    ),
    ...(pressed.length > 0
      ? warning(`Nodes that evict pods for disk space: ${namesOf(pressed)}. Free some space there.`)
      : []),
  ];
};

export const checkDiskSpeed: Check = ({ members }) => {
  const { warning, unmeasured } = findingsOf('fsync');
  const unknown = members.filter(({ health }) => health && !health.etcd && health.fsyncMs === undefined);
  return [
    ...members.flatMap(({ name, health: { fsyncMs = 0 } = {} }) =>
      fsyncMs > limits.fsyncMs
        ? warning(
            `The disk of member ${name} is slow: one sync in ten takes ${Math.round(fsyncMs)} ms or more. Move its data directory to an SSD, or other work off that disk.`,
          )
        : [],
    ),
    ...(unknown.length > 0 ? unmeasured(`The disk speed of ${namesOf(unknown)}: too few writes so far.`) : []),
  ];
};

const alarmTexts: Readonly<Record<string, string>> = {
  'no-space': 'a disk or the quota is full, and writes are refused. Free disk space, or delete objects',
  corrupt:
    'the data of a member is damaged. It is repaired from the others; if the alarm stays, see: ./trireme logs server',
};

export const checkAlarms: Check = ({ members }) => {
  const { warning } = findingsOf('store');
  const raised = Object.entries(alarmTexts).flatMap(([type, text]) => {
    const reporting = members.filter(({ health }) => health?.alarms.includes(type));
    const remedy = reporting.some(({ health }) => health?.etcd) ? 'see etcdctl alarm list' : text;
    return reporting.length > 0 ? warning(`The store has the alarm ${type} on ${namesOf(reporting)}: ${remedy}`) : [];
  });
  const full = members
    .flatMap(({ health }) => health?.quota ?? [])
    .find(({ usedBytes, limitBytes }) => usedBytes > limitBytes * limits.quotaShare);
  if (!full) return raised;
  const used = `${formatBytes(full.usedBytes)} of its quota of ${formatBytes(full.limitBytes)}`;
  return [...raised, ...warning(`The store uses ${used}. Delete objects, or it will refuse writes.`)];
};

/** A repair ends its alarm within seconds, so the alarm alone would hide the damage. */
export const checkRepairs: Check = ({ members }, nowMs) =>
  members.flatMap(({ name, clockOffsetMs = 0, health }) => {
    const ageMs = nowMs + clockOffsetMs - (health?.repairedAtMs ?? 0);
    if (!health?.repairedAtMs || Math.abs(ageMs) > limits.repairMs) return [];
    return findingsOf('store').warning(
      `The data of member ${name} was damaged or differed from the others', and the leader's replaced it ${spanText(ageMs)} ago. Check the disks and the memory of the servers, and keep a backup from before. The details are in: ./trireme logs server --member ${name}`,
    );
  });

/** Other members would refuse a server whose whole disk is an older copy. The only server has no such witness. */
export const checkPause: Check = ({ members: [only, ...others] }, nowMs) => {
  const { pause, etcd } = only?.health ?? {};
  if (!only || !pause || etcd || others.length > 0) return [];
  if (nowMs + (only.clockOffsetMs ?? 0) - pause.untilMs > limits.repairMs) return [];
  const [from, until] = [pause.fromMs, pause.untilMs].map((ms) => `${new Date(ms).toISOString().slice(0, 16)}Z`);
  return findingsOf('store').note(
    `The only server has no writes from ${from} to ${until}. If it was running then, it was put back from a snapshot, and those writes are lost, also in its volumes. To look for newer backups: ./trireme backup list`,
  );
};

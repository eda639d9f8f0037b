/** The copies of a real node: DRBD 8.4 of Linux, on sparse files or logical volumes. */
export { freeBytes } from './backing-disks.ts';
export { type CopyNote, readCopyNotes } from './copy-notes.ts';
export { DrbdDevices } from './drbd-devices.ts';
export { drbdProblem } from './drbd-host.ts';
export { createPortFilter, replicationTable } from './port-filter.ts';
export { releaseDevices } from './release-devices.ts';

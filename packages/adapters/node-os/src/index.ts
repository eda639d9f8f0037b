/**
 * Linux for the kubelet: files, mounts, cgroups, processes, and the properties of the machine.
 *
 * @example
 * import { createNodeFiles, readMachineFacts } from '@trireme/adapter-node-os';
 *
 * const files = createNodeFiles({ logger });
 * const facts = await readMachineFacts('/var/lib');
 */

export {
  type CgroupHierarchies,
  type CgroupMode,
  cgroupProcesses,
  ensureCgroup,
  killCgroup,
  parseCgroupMounts,
  readCgroupHierarchies,
  removeCgroup,
  thawCgroup,
} from './cgroup-tree.ts';
export {
  bindShared,
  isMountPoint,
  isSameFile,
  mountPoints,
  parseMountPoints,
  removeDirectory,
  unmountBelow,
} from './mounts.ts';
export { type ResolvConf, readMachineFacts, readResolvConf } from './node-facts.ts';
export { createNodeFiles } from './node-files.ts';
export { createNodePrograms } from './node-programs.ts';
export {
  isAlive,
  listProcesses,
  type ProcessInfo,
  pause,
  signalAll,
  waitForEnd,
  withDescendants,
} from './processes.ts';
export { removePodLogs } from './remove-pod-logs.ts';
export { whileFrozen } from './while-frozen.ts';

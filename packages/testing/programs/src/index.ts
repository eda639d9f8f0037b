/**
 * Starts and ends programs in tests, and reads their output.
 *
 * @example
 * import { run, start } from '@trireme/programs';
 *
 * const { code, stdout } = await run('etcdctl', ['get', 'a']);
 * const watch = start('etcdctl', ['watch', 'a']);
 * await watch.printed(/^PUT\n/);
 * await watch.stop();
 */

export { bundledProgram } from './bundled-program.ts';
export { type EtcdProcess, startEtcd } from './etcd.ts';
export { eventually, hangMs, waitFor, waitLimit } from './eventually.ts';
export { freePorts } from './free-ports.ts';
export { canRunContainers, hasPrograms } from './has-programs.ts';
export { installLocked } from './install-locked.ts';
export { hasCommit, releasedProgram } from './released-program.ts';
export { type Done, type Running, type RunOptions, run, start } from './run.ts';
export { canUseS3, s3Credentials, s3ServerArgs } from './s3-server.ts';

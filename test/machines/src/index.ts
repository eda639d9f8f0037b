/**
 * Simulated machines, made of namespaces, on an isolated network. Tests under vitest use machines.ts, which also cleans up.
 *
 * @example
 * import { createNetwork } from '@trireme/machines';
 *
 * const network = await createNetwork('my-cluster');
 * const machine = await network.add('m1', { systemd: true });
 * await machine.type('./trireme setup --cluster-name my-cluster');
 * await network.close();
 */
export { copyProgram, lastReleaseCommit } from './copy-program.ts';
export { consoleBlocks, followGuide } from './follow-guide.ts';
export type { Machine } from './machine.ts';
export { createNetwork, type Network } from './network.ts';

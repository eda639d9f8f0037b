/** Lets an hour pass in an idle cluster: virtual-hour-process.ts CLONE. Prints the real time and the CPU time in seconds. */
import { importClusterLibrary } from './cluster-library.ts';

const { createCluster } = await importClusterLibrary(process.argv[2] ?? '');
const cluster = await createCluster({ members: 3, nodes: 2, time: 'virtual', seed: 1 });
const [startMs, before] = [performance.now(), process.cpuUsage()];
await cluster.sleep(3_600_000);
const { user, system } = process.cpuUsage(before);
console.log((performance.now() - startMs) / 1000, (user + system) / 1e6);
await cluster.stop();

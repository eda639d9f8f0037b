import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { containerdOf, shimsOf, standardPaths } from '@trireme/adapter-containerd';
import { serviceFiles } from '@trireme/adapter-installation';
import { isMountPoint, isSameFile, listProcesses, mountPoints, readCgroupHierarchies } from '@trireme/adapter-node-os';
import type { Installation } from './find-installation.ts';
import { networkItems } from './node-network.ts';

/** Looks for units, processes, mounts, control groups and network settings of the installation, and names each that it finds. */
export async function findLeftovers({ server, agent, nodes }: Installation): Promise<readonly string[]> {
  const directories = [server.dataDir, join(agent.dataDir, 'nodes'), ...nodes.map(({ paths }) => paths.state)];
  const isInside = (path = ''): boolean => directories.some((each) => `${path}/`.startsWith(`${each}/`));
  const all = await listProcesses();
  const processes = [
    ...all.filter(
      ({ pid, argv }) =>
        pid !== process.pid &&
        !argv.includes('uninstall') &&
        argv.some((flag, at) => /^--(data-dir|directory|file)$/.test(flag) && isInside(argv[at + 1])),
    ),
    ...nodes.flatMap(({ paths }) => [...containerdOf(all, paths), ...shimsOf(all, paths)]),
  ];
  const { mounts } = await readCgroupHierarchies();
  const cgroups = nodes.flatMap(({ paths }) => mounts.map(({ path }) => join(path, paths.cgroupParent)));
  const units = [serviceFiles('server'), serviceFiles('agent')].map(({ unit }) => unit);
  const ofPods = (await mountPoints()).filter((point) =>
    nodes.some(({ paths }) => [paths.root, paths.state].some((each) => point.startsWith(`${each}/`))),
  );
  for (const { paths } of nodes)
    if ((await isSameFile(paths.kubelet, standardPaths.kubelet)) && (await isMountPoint(standardPaths.kubelet)))
      ofPods.push(standardPaths.kubelet);
  const network = await Promise.all(nodes.filter(({ isReal }) => isReal).map(networkItems));
  return [
    ...[...units, ...cgroups, ...nodes.map(({ paths }) => paths.state)].filter(existsSync),
    ...processes.map(({ pid, argv }) => `the process ${pid}: ${argv.join(' ')}`),
    ...ofPods.map((point) => `the mount ${point}`),
    ...network.flat().map(({ name }) => name),
  ];
}

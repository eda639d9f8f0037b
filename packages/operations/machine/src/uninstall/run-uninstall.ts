import { existsSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { containerdOf, removeNode, shimsOf, standardPaths } from '@trireme/adapter-containerd';
import { closePorts } from '@trireme/adapter-host-network';
import {
  defaultConfigFile,
  forgetData,
  hasSystemd,
  readDataRecord,
  removeResumeUnit,
  removeService,
  serviceFiles,
  systemctl,
} from '@trireme/adapter-installation';
import {
  isMountPoint,
  isSameFile,
  listProcesses,
  mountPoints,
  readCgroupHierarchies,
  removePodLogs,
} from '@trireme/adapter-node-os';
import { createSystemTime, pathsIn, syncDirectory } from '@trireme/adapter-system';
import { createProgress, type Progress } from '@trireme/adapter-terminal';
import { readNodeIdentity } from '@trireme/agent';
import { CodedError, messageOf } from '@trireme/base';
import { readMemberRecord, writeNextStart } from '@trireme/membership/node';
import { releaseDevices } from '@trireme/replication/linux';
import type { FlagReader, UninstallOptions } from '../setup-request.ts';
import { findInstallation, type Installation } from './find-installation.ts';
import { type Departure, leaveCluster, readStanding, type Standing } from './leave-cluster.ts';
import { networkItems, removeNodeNetwork } from './node-network.ts';
import { findCopies } from './own-copies.ts';
import { dataPaths, programPaths, removeEmptyParents, removePaths } from './own-files.ts';
import { endChildren, stopPart, stopPods } from './stop-parts.ts';

const parts = ['server', 'agent'] as const;

const dataWarnings: Partial<Record<Standing['type'], string>> = {
  'only-member': "This is the cluster's only server: the cluster ends with its data.\n",
  unknown: 'The cluster does not answer, so this server may have the last copy of its data.\n',
};

/**
 * Takes this machine out of its cluster and removes all that `setup`, `server` and `agent` have put on it. Throws 'leftovers' if
 * something remains; the data and the program then stay, so that the command can be repeated.
 */
export async function runUninstall(flags: FlagReader, options: UninstallOptions): Promise<void> {
  if (process.getuid?.() !== 0) throw new CodedError('not-root', 'uninstall: this needs root. Use sudo');
  const progress = createProgress();
  const installation = findInstallation(flags, options.dataDir);
  const { server, nodes } = installation;
  const hasUnit = parts.some((part) => existsSync(serviceFiles(part).unit));
  if (!hasUnit && dataPaths(installation).length === 0 && !programPaths().includes('/opt/trireme'))
    return progress.line('This machine has no server and no node. To remove a cluster of `up`: ./trireme down --purge');
  const identities = nodes.flatMap(({ paths }) => readNodeIdentity(paths.root) ?? []);
  const endpoints = identities.flatMap((identity) => identity.endpoints);
  const name = readMemberRecord(server.dataDir)?.clusterName ?? identities[0]?.clusterName;
  if (name) progress.line(`Using the cluster ${name}${endpoints[0] ? ` at ${endpoints[0]}` : ''} (from this machine).`);
  const standing: Standing = isCopy() ? { type: 'no-member' } : await readStanding(server, endpoints);
  const copies = nodes.flatMap(({ paths }) => findCopies(paths));
  for (const { text } of copies) progress.line(text);
  const deletesData = await decideOnData(installation, standing, options);
  const failures: string[] = [];
  const departure = await takeDown(progress, installation, failures, () =>
    leaveCluster(createSystemTime(), server, standing, isCopy() ? [] : nodes.map(({ paths }) => paths.node)),
  );
  for (const note of departure.notes) progress.line(note);
  const left = await findLeftovers(installation);
  if (left.length + failures.length > 0)
    throw new CodedError(
      'leftovers',
      `uninstall is not complete. Run it again, if necessary after a reboot:\n  ${[...failures, ...left.map((each) => `left: ${each}`)].join('\n  ')}`,
    );
  const kept = keptText(installation);
  if (deletesData) await progress.stage('delete the data', () => deleteData(installation));
  else forgetIdentities(installation, departure);
  await progress.stage('remove the program', () => removePaths(programPaths()));
  removeEmptyParents(installation);
  const how = options.keepData ? '' : ' To delete it, run from a checkout or the npm package: trireme uninstall --yes';
  const inLvm = copies.flatMap(({ logicalVolumes }) => logicalVolumes).join(' ');
  progress.line(
    deletesData || kept === ''
      ? `Trireme is removed, with all its data${inLvm && ' outside of LVM'}.`
      : `Trireme is removed. Its data is kept in ${kept}.${how}`,
  );
  if (inLvm) progress.line(`The logical volumes of its copies are kept. To delete them: lvremove ${inLvm}`);
}

/** Stops the pods, and removes services and network rules, also for the next boot. Data, program and membership stay. */
export async function stopInstallation(flags: FlagReader): Promise<void> {
  const installation = findInstallation(flags, undefined);
  const failures: string[] = [];
  await takeDown({ ...createProgress(), stage: (_, work) => work(() => {}) }, installation, failures, async () => {});
  syncDirectory(dirname(serviceFiles('agent').unit));
  const left = [...failures, ...(await findLeftovers(installation))];
  if (left.length > 0)
    throw new CodedError('leftovers', `stop Trireme: try again, if necessary after a reboot:\n  ${left.join('\n  ')}`);
}

/** The member and the node of a copied disk belong to the original machine, and must stay in the cluster. */
function isCopy(): boolean {
  return parts.some((part) => readDataRecord(part)?.refusal?.code === 'copied');
}

async function decideOnData(
  installation: Installation,
  standing: Standing,
  { yes, keepData }: UninstallOptions,
): Promise<boolean> {
  if (yes || keepData || !process.stdin.isTTY || keptText(installation) === '') return yes === true;
  const warning = dataWarnings[standing.type] ?? '';
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    const question = `${warning}Also delete the data, with this machine's volumes and backups, in ${keptText(installation)}? [y/N] `;
    return /^y(es)?$/i.test((await terminal.question(question)).trim());
  } finally {
    terminal.close();
  }
}

function keptText(installation: Installation): string {
  const configDirectory = dirname(defaultConfigFile);
  return [...new Set(dataPaths(installation).map((path) => (path === configDirectory ? path : dirname(path))))].join(
    ', ',
  );
}

/** A failed step adds to `failures` and does not stop the others. */
async function takeDown<T>(
  progress: Progress,
  { server, agent, nodes }: Installation,
  failures: string[],
  leave: () => Promise<T>,
): Promise<T> {
  const time = createSystemTime();
  const attempt = (work: Promise<unknown>) => work.catch((error: unknown) => void failures.push(messageOf(error)));
  const real = nodes.filter(({ isReal }) => isReal);
  await progress.stage('stop the agent and its pods', async (note) => {
    await stopPart(time, 'agent', agent.dataDir);
    for (const { paths } of real)
      await stopPods(time, paths).catch((error) => note(`pods are killed: ${messageOf(error)}`));
    await attempt(endChildren(time, 'agent', agent.dataDir));
    // A pod on a frozen volume cannot be killed. A device that is still busy gets a second attempt below.
    if (real.length > 0) await attempt(releaseDevices());
  });
  const departure = await leave();
  await progress.stage('remove services, containers and rules', async () => {
    await stopPart(time, 'server', server.dataDir);
    await attempt(endChildren(time, 'server', server.dataDir));
    for (const part of parts) removeService(serviceFiles(part));
    for (const part of parts) removeResumeUnit(part);
    if (hasSystemd()) systemctl('daemon-reload');
    for (const { paths } of nodes) await attempt(removeNode(paths));
    if (real.length > 0) await attempt(releaseDevices().then((problems) => failures.push(...problems)));
    for (const node of real) await attempt(removeNodeNetwork(node));
    await attempt(closePorts());
  });
  return departure;
}

async function deleteData(installation: Installation): Promise<void> {
  const { agent } = installation;
  for (const directory of pathsIn(join(agent.dataDir, 'nodes'))) removePodLogs(directory, agent.logDir);
  await removePaths(dataPaths(installation));
}

/** The cluster refuses a removed member and a removed node for ever. With the kept data, both must join as new ones. */
function forgetIdentities({ server, nodes }: Installation, { hasLeft }: Departure): void {
  if (hasLeft.member) writeNextStart(server.dataDir, { type: 'outdated' });
  if (hasLeft.node) forgetData('agent');
  for (const { paths } of hasLeft.node ? nodes : [])
    for (const file of ['node.json', 'node.key']) rmSync(join(paths.root, file), { force: true });
}

/** Looks for units, processes, mounts, control groups and network settings of the installation, and names each that it finds. */
async function findLeftovers({ server, agent, nodes }: Installation): Promise<readonly string[]> {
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

import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { checkConfigAdditions } from '@trireme/adapter-containerd';
import { programRoot, thisProgram } from '@trireme/adapter-supervisor';
import { createProgress, type Progress } from '@trireme/adapter-terminal';
import { CodedError } from '@trireme/base';
import { checkContainerHost } from '@trireme/machine/host-check';
import { checkBackupOptions, deliveryLimits, readAdmissionControl, readSchedulerSetup } from '@trireme/server';
import { defaults, pickOptions, sectionOptions, settingsOf } from '@trireme/settings';
import { defaultClusterName, diskWarning, freeDiskBytes } from '@trireme/target';
import { withClusterLock, withPlacementLock } from '../cluster-lock.ts';
import { type ClusterSpec, changeableByUp, type GivenSettings, nestedSections, presentNodes } from '../cluster-spec.ts';
import { publishRegistry, startRegistry } from '../containers/local-registry.ts';
import { unpinPrograms } from '../daemon/pinned-programs.ts';
import { driverOf } from '../driver-of.ts';
import { homeOf, readSpec } from '../home.ts';
import { hasKeeper } from '../keeper-lock.ts';
import { requireStopped } from '../stopped-cluster.ts';
import { chooseRuntime, installMissing } from './choose-runtime.ts';
import { planCluster } from './plan-cluster.ts';
import { choosePorts, chooseRegistryPort, keepPorts } from './ports.ts';
import { prepareEngine } from './prepare-engine.ts';
import { prepareHome } from './prepare-home.ts';
import { type Keeper, startKeeper } from './start-keeper.ts';
import type { UpOptions } from './up-options.ts';
import { waitUntilReady } from './wait-ready.ts';

/** Creates a cluster, or starts the existing one. Safe to repeat and to run concurrently. */
export async function runUp(options: UpOptions): Promise<void> {
  const startedMs = performance.now();
  const progress = createProgress();
  const { name: clusterName } = options;
  const named = clusterName === defaultClusterName ? '' : ` --name ${clusterName}`;
  if (options.schedulerConfig) await readSchedulerSetup(options.schedulerConfig);
  let started = false;
  process.once('SIGINT', () => {
    progress.line(
      started
        ? `Interrupted. Cluster ${clusterName} continues in the background. See ./trireme status${named}, stop it with ./trireme down${named}`
        : `Interrupted before cluster ${clusterName} was started. Run ./trireme up${named} again to continue`,
    );
    process.exit(130);
  });
  const { spec, keeper } = await withClusterLock({ clusterName, command: 'up', onWait: progress.line }, async () => {
    const settled = await settle(options, progress);
    started = true;
    return { spec: settled, keeper: await start(settled, progress) };
  });
  await waitUntilReady(spec, progress, { keeper, timeoutMs: options.timeout });
  if (spec.registryPort) await publishRegistry(spec);
  const seconds = ((performance.now() - startedMs) / 1000).toFixed(1);
  progress.line(`\nCluster ${spec.name} is Ready after ${seconds} s, at https://127.0.0.1:${spec.port}. Try:`);
  progress.line(`  ./trireme kubectl${named} get nodes`);
  const example = join(programRoot(), 'examples/hello.yaml');
  if (existsSync(example)) progress.line(`  ./trireme kubectl${named} apply -f ${relative(process.cwd(), example)}`);
  if (spec.driver)
    progress.line(`Ingresses, LoadBalancers and node ports answer on localhost: ./trireme status${named} lists them.`);
  const warning = spec.runtime === 'containerd' && diskWarning(freeDiskBytes(homeOf(spec.name).directory));
  if (warning) progress.line(`\n${warning}`);
}

/** Does everything that must be done before the first process starts: chooses settings, installs packages, writes the directory. */
async function settle(options: UpOptions, progress: Progress): Promise<ClusterSpec> {
  const known = readSpec(options.name);
  if (known) refuseChanges(known, options);
  const choose = () => choosePorts(options.port, options.members ?? defaults.members);
  // Checked before anything is installed or written, because the user has to free the port.
  await (known ? keepPorts(known) : choose());
  const host = await checkContainerHost();
  const choice = known ?? (await chooseRuntime(options, host, progress));
  const isDirect = choice.runtime === 'containerd' && !choice.driver;
  progress.line(`${known ? 'Starting' : 'Creating'} cluster ${options.name}`);
  if (isDirect) await installMissing(options, host, progress, known !== undefined);
  const engine = await prepareEngine(options, known, choice, progress);
  const prepare = async (spec: ClusterSpec): Promise<ClusterSpec> => {
    const { registry = spec.registry, registryPort = spec.registryPort } = options;
    const isNewPort = registry && (!registryPort || registryPort !== spec.registryPort);
    const chosen = isNewPort && { registryPort: await chooseRegistryPort(registryPort) };
    const complete = { ...withSettings(spec, { ...options, ...chosen }), ...(engine && { engine }) };
    if (isDirect && complete.containerdConfigDir) await checkConfigAdditions(complete.containerdConfigDir);
    await prepareHome(complete);
    return complete;
  };
  return progress.stage('certificates and tokens', () =>
    known ? prepare(known) : withPlacementLock(async () => prepare(await planCluster(options, choice, await choose()))),
  );
}

async function start(spec: ClusterSpec, progress: Progress): Promise<Keeper> {
  const home = homeOf(spec.name);
  await driverOf(home, spec)?.start(progress);
  if (spec.registry) await startRegistry(spec, progress);
  return progress.stage('start processes', async (note) => {
    if (!(await hasKeeper(home))) unpinPrograms(home);
    const keeper = await startKeeper(thisProgram(), home, spec.name);
    if (!keeper.fresh) note('they were running');
    return keeper;
  });
}

export function refuseChanges(spec: ClusterSpec, options: Partial<UpOptions>): void {
  const driver = options.isDefaultDriver || options.runtime === 'simulated' ? undefined : options.driver;
  const withoutEngine = spec.runtime === 'simulated' && driver !== 'direct' ? 'simulated nodes' : 'direct';
  const changes: readonly [string, unknown, unknown][] = [
    ['--members', options.members, spec.members.length],
    ['--nodes', options.nodes, presentNodes(spec).length],
    ['--runtime', options.runtime, spec.runtime],
    ['--driver', driver, spec.driver ?? withoutEngine],
    ['--port', options.port, spec.port],
    ['--pod-cidr', options.podCidr, spec.podCidr],
    ['--service-cidr', options.serviceCidr, spec.serviceCidr],
  ];
  const changed = changes.filter(([, wanted, is]) => wanted !== undefined && wanted !== is);
  if (changed.length === 0) return;
  const texts = changed.map(([flag, wanted, is]) => `${flag} ${String(wanted)} (it has ${String(is)})`);
  throw new CodedError(
    'cluster-differs',
    `cluster "${spec.name}" exists and ${texts.join(', ')} would change it. Create another cluster with --name, or this one again after: ./trireme down --purge --name ${spec.name}`,
  );
}

/**
 * Adds the settings that can change after a cluster was created. Its processes and its network read them at the start, so the
 * cluster must be stopped.
 */
function withSettings(spec: ClusterSpec, options: UpOptions): ClusterSpec {
  // Clusters of older versions lack some of them.
  const present = { historyRetentionMs: 0, egress: 'on', ...spec } as const;
  const { pointInTimeRetention: historyRetentionMs = present.historyRetentionMs, ...given } = options;
  const flat = changeableByUp.filter(({ section }) => !nestedSections.some((nested) => nested === section));
  const ofMachine = settingsOf('up').filter(({ section, scope }) => section === 'up' && scope === 'machine');
  const nested = nestedSections
    .map((section) => [section, { ...spec[section], ...sectionOptions(section, given) }] as const)
    .filter(([, values]) => Object.keys(values).length > 0);
  const wanted: ClusterSpec = {
    ...present,
    ...pickOptions<GivenSettings>(given, flat),
    ...pickOptions<Pick<ClusterSpec, 'mount' | 'registry' | 'registryPort'>>(given, ofMachine),
    ...Object.fromEntries(nested),
    historyRetentionMs,
  };
  // Check files and limits now, so that a mistake ends this command instead of restarting the members for ever.
  if (wanted.admission) readAdmissionControl(wanted.admission);
  checkBackupOptions(wanted.backup ?? {});
  for (const backend of ['log', 'webhook'] as const) deliveryLimits(backend, wanted.audit ?? {});
  if (!isDeepStrictEqual(wanted, present)) requireStopped(homeOf(spec.name), spec.name);
  return wanted;
}

import { existsSync, fstatSync, mkdirSync, readFileSync } from 'node:fs';
import type { Server } from 'node:http';
import { certificateServes } from '@trireme/adapter-credentials';
import { removeDirectory } from '@trireme/adapter-node-os';
import {
  createSupervisor,
  firstLife,
  nextLife,
  readProcessTable,
  restartDelayMs,
  standbySpec,
  thisProgram,
} from '@trireme/adapter-supervisor';
import { createProcessTasks, createSystemWorld } from '@trireme/adapter-system';
import { CodedError, messageOf } from '@trireme/base';
import { trustIdOf } from '@trireme/membership';
import type { Logger, Time, World } from '@trireme/ports';
import { sleep } from '@trireme/ports';
import { adminTransport } from '../admin-client.ts';
import { withClusterLock } from '../cluster-lock.ts';
import { type ClusterSpec, clusterRanges, servingHost } from '../cluster-spec.ts';
import { podLimitsMs } from '../down/down-options.ts';
import { endProcesses } from '../down/end-processes.ts';
import { driverOf } from '../driver-of.ts';
import type { Home } from '../home.ts';
import { homeOf, requireSpec } from '../home.ts';
import { keeperLockDescriptor, lockKeeper } from '../keeper-lock.ts';
import { readClusterSecrets, refreshAccess } from '../refresh-access.ts';
import { startDnsRelay } from './dns-relay.ts';
import { dropRemoved } from './drop-removed.ts';
import { readLoopbackRegistries, withLoopbackRegistries } from './loopback-registries.ts';
import { writeMachineTokens } from './machine-tokens.ts';
import { processSpecs } from './process-specs.ts';
import { pullProxyPassword, startPullProxy } from './pull-proxy.ts';
import { createRegistryDialer, type RegistryDialer, reservedRanges } from './registry-dialer.ts';

export interface DaemonOptions {
  readonly name: string;
  readonly successor: boolean;
  /** The descriptor of the keeper's lock, if another process has passed it on. Absent: the keeper takes the lock itself. */
  readonly lockDescriptor?: number;
}

const pollMs = 2000;

/**
 * Resolves when the user has deleted the cluster's directory without `down`: the keeper's open lock file then has no
 * links. No command can find such a cluster, so it would run for ever.
 */
async function untilRemoved(time: Time, lock: number): Promise<void> {
  while (fstatSync(lock).nlink > 0) await sleep(time, pollMs);
}

/** Does the work of `down --purge`, unless a new cluster has the name by now. */
async function cleanUpRemovedCluster(time: Time, home: Home, spec: ClusterSpec): Promise<void> {
  const change = { clusterName: spec.name, command: 'daemon', onWait: () => undefined };
  await withClusterLock(change, async () => {
    if (existsSync(home.specFile)) return;
    const driver = driverOf(home, spec);
    await driver?.stopPods(time, spec.nodes, { limitMs: podLimitsMs.deletingData });
    await endProcesses(time, home);
    await driver?.remove(true);
    await removeDirectory(home.directory);
  });
}

const everyMs = 5000;

/** Renews the administrator's certificate and kubeconfigs while the cluster runs. */
async function keepAccess(
  { time, logger }: { readonly time: Time; readonly logger: Logger },
  home: Home,
  spec: ClusterSpec,
  signal: AbortSignal,
): Promise<void> {
  let refreshed: string | undefined;
  for (await sleep(time, everyMs, signal); !signal.aborted; await sleep(time, everyMs, signal)) {
    try {
      const secrets = readClusterSecrets(home, spec);
      const trustId = secrets && trustIdOf(secrets);
      const isDue = !certificateServes(readFileSync(home.etcdClient.cert, 'utf8'), {}, time.now());
      if (!secrets || (!isDue && trustId === refreshed)) continue;
      await refreshAccess(home, spec, secrets, time.now());
      refreshed = trustId;
    } catch (error) {
      logger.log('debug', "cannot renew the administrator's access, retrying", { error: messageOf(error) });
    }
  }
}

/**
 * Keeps all servers and agents of the cluster running until a signal asks it to end, then ends them. If this keeper dies, its
 * standby replaces it and adopts the processes.
 */
export async function runDaemon({ name, successor, lockDescriptor }: DaemonOptions): Promise<void> {
  const spec = requireSpec(name);
  const home = homeOf(name);
  mkdirSync(home.run, { recursive: true });
  const world = createSystemWorld();
  const { time, logger } = world;
  const secrets = readClusterSecrets(home, spec);
  if (!secrets)
    throw new CodedError(
      'no-secrets',
      `read the secrets of "${name}": they are missing. Start the cluster with: ./trireme up --name ${name}`,
    );
  const lock = lockDescriptor ?? (await lockKeeper(home))?.descriptor;
  if (lock === undefined)
    throw new CodedError(
      'kept',
      `keep the processes of ${name}: another keeper runs. See ./trireme status --name ${name}`,
    );
  const tasks = createProcessTasks({ time, logger });
  const ended = tasks.untilEnd();
  const before = successor ? readProcessTable(home.daemonTable)?.supervisor : undefined;
  const life = before ? nextLife(before, time.now() - before.startedAtMs) : firstLife;
  const supervisor = createSupervisor({ time, logger }, { tableFile: home.daemonTable, life });
  const self = thisProgram();
  const successorArgs = ['daemon', '--name', name, '--successor', '--lock-descriptor', String(keeperLockDescriptor)];
  const next = standbySpec([self.node, ...self.args, ...successorArgs], home.daemonLog, lock);
  // A keeper that replaces another starts its own standby first, so the cluster keeps a keeper even if this one fails to start.
  // The first keeper starts it last, so that `up` sees a failed start.
  if (before) {
    logger.log('warn', 'the previous keeper died, taking over', { ...life });
    supervisor.keep(next);
    await sleep(time, restartDelayMs(life));
  }
  const password = pullProxyPassword(secrets);
  const launchAgent = await driverOf(home, spec)?.keep({ ...world, tasks });
  const pullProxy = await openPullProxy(world, spec, password);
  const dnsRelay = await startDnsRelay(spec, logger);
  tasks.start("renew the administrator's access", (signal) => keepAccess({ time, logger }, home, spec, signal));
  // The command line is computed before each start: a member that lost its directory must join again instead of creating a second
  // cluster. Each start also gets a new token, signed with the CA of that time.
  const specsNow = () => {
    const tokenFiles = writeMachineTokens(home, readClusterSecrets(home, spec) ?? secrets, time.now());
    return processSpecs(self, home, spec, { tokenFiles, pullProxyPassword: password }, launchAgent);
  };
  for (const each of specsNow())
    supervisor.keepAs(each.name, () => specsNow().find(({ name }) => name === each.name) ?? each);
  supervisor.keep(next);
  tasks.start('drop removed machines', (signal) => dropRemoved({ time, logger, supervisor }, home, spec, signal));
  logger.log('info', 'keeping the cluster running', { processes: supervisor.states().length });
  const isRemoved = await Promise.race([ended.then(() => false), untilRemoved(time, lock).then(() => true)]);
  logger.log('info', 'ending the cluster', isRemoved ? { why: `${home.directory} was removed` } : {});
  await tasks.stop();
  await supervisor.stop();
  pullProxy?.close();
  await dnsRelay?.stop();
  if (isRemoved) await cleanUpRemovedCluster(time, home, spec);
  process.exit();
}

const refuseRegistries: RegistryDialer = async (host) => {
  throw new CodedError('egress-off', `connect to ${host}: egress of this cluster is off`);
};

/** Opens the proxy for image pulls. Only real nodes need it. */
async function openPullProxy(
  { time, logger }: Pick<World, 'time' | 'logger'>,
  spec: ClusterSpec,
  password: string,
): Promise<Server | undefined> {
  if (!spec.pullProxyPort) return undefined;
  const refused = [...reservedRanges, ...clusterRanges(spec)];
  const outside =
    spec.egress === 'off' ? refuseRegistries : createRegistryDialer({ environment: process.env, refused });
  const named = () => readLoopbackRegistries(time, adminTransport(homeOf(spec.name), spec.port));
  const dial = withLoopbackRegistries(outside, named);
  return startPullProxy({ host: servingHost(spec), port: spec.pullProxyPort, password, dial, logger });
}

import { hostname } from 'node:os';
import { join } from 'node:path';
import { createVirtualAddresses } from '@trireme/adapter-host-network';
import { dataDirectoryOf } from '@trireme/adapter-installation';
import { createSupervisor, thisProgram } from '@trireme/adapter-supervisor';
import { createProcessTasks, createSystemWorld, httpsUrl, type ProcessTasks } from '@trireme/adapter-system';
import { CodedError, hasCode, ipFamilyOf, messageOf } from '@trireme/base';
import type { ApiClient } from '@trireme/client';
import { explainFullDisk, publishMember, retryUntilDone } from '@trireme/etcd-server';
import { lostDataRemedy } from '@trireme/membership';
import { driveRotation, followSharedSecrets, keepPeerUrls, publishSettings } from '@trireme/membership/host';
import {
  clearNextStart,
  hideToken,
  memberKubeconfig,
  memberProcessTable,
  readMemberRecord,
  writeNextStart,
} from '@trireme/membership/node';
import { randomSuffix, type World } from '@trireme/ports';
import { defaults, flagsFor, sectionOptions } from '@trireme/settings';
import { followFormat } from '@trireme/upgrade-api/node';
import { checkBackupOptions } from './backup/backup-options.ts';
import { checkVirtualAddress } from './check-virtual-address.ts';
import { checkAcmeOptions } from './controllers/acme-client.ts';
import { loadCloud } from './controllers/load-cloud.ts';
import { readSchedulerSetup } from './controllers/read-scheduler-setup.ts';
import { serveEtcdApi } from './etcd-api.ts';
import { readFlowControl } from './flow-control.ts';
import { type Identity, identify } from './identify.ts';
import { inspectDirectory } from './member/data-directory.ts';
import { followEncryptionFile } from './member/encryption-file.ts';
import { keepKubeconfig } from './member/keep-kubeconfig.ts';
import { keepVirtualAddress } from './member/keep-virtual-address.ts';
import { labelOwnNode, nodesIn } from './member/label-own-node.ts';
import { type DataGuard, guardData } from './member/member-data.ts';
import { readAdmissionControl } from './member/read-admission-control.ts';
import { type Address, type MemberAddresses, memberAddresses, ownUrlOf } from './member-addresses.ts';
import { findMemberAddress, peerHosts } from './own-address.ts';
import { serveApi } from './serve-api.ts';
import type { ServerOptions } from './server-options.ts';
import { type DiskMember, startDiskMember } from './start-disk-member.ts';
import { checkStoreOptions } from './store/etcd-options.ts';
import { connectEtcd } from './store/etcd-store.ts';
import { raftStore } from './store/raft-store.ts';
import type { ServerStore } from './store/server-store.ts';

const endMs = 5000;

/** Runs a member until a signal asks it to end, or its store fails. */
export async function runServer(given: ServerOptions): Promise<void> {
  const flags = checkStoreOptions(given);
  const world = createSystemWorld(flags.logLevel);
  const { logger } = world;
  const { dataDir, etcdListen, schedulerConfig, encryptionProviderConfig: encryptionFile } = flags;
  hideToken();
  const guard = await guardData(world, flags);
  // Read the file now, so that a mistake ends this command instead of restarting the scheduler's process for ever.
  if (schedulerConfig) await readSchedulerSetup(schedulerConfig);
  await loadCloud(flags.cloudProvider);
  checkBackupOptions(flags);
  const own = await findMemberAddress(world, flags);
  checkVirtualAddress(flags.virtualAddress);
  const placed = own ? { ...flags, advertiseAddress: own.address } : flags;
  const { identity, member, peerUrl } = await explainFullDisk(dataDir, () =>
    startFromDirectory(world, placed, guard).catch(guard.refuse),
  );
  const { options } = identity.settings;
  const addresses = memberAddresses({ ...options, ...identity.record.network });
  const tasks = createProcessTasks(world);
  tasks.start('record the data', (signal) => guard.keep(peerUrl, signal));
  member.metrics.reading('trireme_store_pause_timestamp_seconds', 'The last time without a run.', 'gauge', () =>
    Object.entries(guard.pause() ?? {}).map(([key, ms]) => [ms / 1000, { end: key === 'fromMs' ? 'from' : 'until' }]),
  );
  const storeFailure = untilStoreFails(member, dataDir);
  const { store, peers } = member;
  if (peers)
    tasks.start('keep the addresses of the members', (signal) =>
      keepPeerUrls({ time: world.time, logger, store, peers }, peerUrl, signal),
    );
  const moved = own?.untilChanged(() => peerHosts(store)) ?? new Promise<never>(() => undefined);
  const checked = identity.settings.checkChange({ ...world, kv: store.kv, client: member.client });
  const serving = checked.then(() => serveApi(world, options, identity, member, addresses));
  const api = await Promise.race([serving, storeFailure, moved]);
  if (api instanceof Error) throw api;
  logger.log('info', 'ready', {
    server: httpsUrl(clusterAddress(addresses, identity)),
    kubeconfig: memberKubeconfig(dataDir),
  });
  const etcdServer = etcdListen
    ? await serveEtcdApi(world, { listen: etcdListen, advertise: addresses.advertise.host }, identity, member)
    : undefined;
  startMemberTasks(world, tasks, identity, member, etcdServer?.clientUrls ?? []);
  tasks.start('share the virtual address', (signal) =>
    shareVirtualAddress(world, identity, member.client, addresses, signal),
  );
  tasks.start('keep backups', api.backups.keeper.run);
  const { encryption } = member.api;
  if (encryptionFile && encryption)
    tasks.start('follow the encryption configuration', (signal) =>
      followEncryptionFile(world, encryptionFile, encryption.configure, signal),
    );
  const loops = keepControlLoops(world, options, identity, api.localUrl);
  const why = await Promise.race([tasks.untilEnd(), storeFailure, moved]);
  if (why instanceof Error) {
    logger.log('error', 'this member must stop', { error: why.message });
    process.exitCode = 1;
  }
  logger.log('info', 'ending', { why: why instanceof Error ? why.code : why });
  await Promise.all([tasks.stop(), loops.stop(endMs)]);
  await etcdServer?.close();
  await member.stop(api.close);
  process.exit();
}

/** Starts the work that every member does for the cluster. */
function startMemberTasks(
  world: World,
  tasks: ProcessTasks,
  { record, held, sharedIn, settings }: Identity,
  { store, client, metrics, format }: DiskMember,
  clientUrls: readonly string[],
): void {
  const { time, logger } = world;
  tasks.start('follow the data format', (signal) => followFormat({ time, store }, format, signal));
  tasks.start('publish the member', (signal) => publishMember(world, store, { name: record.name, clientUrls }, signal));
  tasks.start('store the settings', (signal) =>
    retryUntilDone(world, 'store the settings of the cluster', () => publishSettings(store.kv, record), signal),
  );
  tasks.start('compare the settings', (signal) => settings.follow({ ...world, kv: store.kv, metrics }, signal));
  const ownNodes = () => nodesIn(dataDirectoryOf('agent'), held.current().ca.certificatePem);
  tasks.start('label the own node', (signal) => labelOwnNode({ ...world, client, ownNodes }, signal));
  const shared = sharedIn(store.kv);
  tasks.start('follow the shared keys', (signal) => followSharedSecrets(world, shared, record.id, signal));
  tasks.start('drive rotations', (signal) => driveRotation({ time, logger, shared, store, client }, signal));
}

/** Resolves with the store's failure. Data that has proved outdated is marked, so that no restart serves it again. */
function untilStoreFails({ store }: DiskMember, dataDir: string): Promise<CodedError> {
  return new Promise((resolve) => {
    store.onFailure((cause) => {
      const isOutdated = hasCode(cause, 'log-lost');
      const remedy = isOutdated ? ` ${lostDataRemedy(dataDir)}` : '';
      resolve(new CodedError('store-failed', `${messageOf(cause)}${remedy}`, { cause }));
      try {
        if (isOutdated) writeNextStart(dataDir, { type: 'outdated' });
        if (hasCode(cause, 'member-removed')) writeNextStart(dataDir, { type: 'removed' });
      } catch {
        // The disk is full. The other members tell the next process the same.
      }
    });
  });
}

/** The address for kubeconfigs: the virtual one if the cluster has one, otherwise that of this member. */
function clusterAddress({ advertise }: Pick<MemberAddresses, 'advertise'>, { record }: Identity): Address {
  return { ...advertise, host: record.network.virtualAddress ?? advertise.host };
}

/** Takes part in the election for the cluster's virtual address, if there is one and this member serves it. */
async function shareVirtualAddress(
  world: World,
  { record }: Identity,
  client: ApiClient,
  { listen }: MemberAddresses,
  signal: AbortSignal,
): Promise<void> {
  const { virtualAddress: address } = record.network;
  if (!address) return;
  const isServed = listen.some(({ host }) => host === '::' || (host === '0.0.0.0' && ipFamilyOf(address) === 'IPv4'));
  if (!isServed) {
    const next = 'Start it without --listen, or with --listen [::]:6443';
    world.logger.log('warn', `this member does not listen on the virtual address. ${next}`, { address });
    return;
  }
  const identity = `${record.name}_${randomSuffix(world.random)}`;
  const addresses = createVirtualAddresses(world);
  await keepVirtualAddress(
    { time: world.time, random: world.random, logger: world.logger, client, addresses },
    { address, identity },
    signal,
  );
}

/** Finds out which member this is, writes the administrator's kubeconfig, and starts the member on its data. */
async function startFromDirectory(
  world: World,
  flags: ServerOptions,
  guard: DataGuard,
): Promise<{ readonly identity: Identity; readonly member: DiskMember; readonly peerUrl: string }> {
  const { dataDir: dataDirectory, pointInTimeRetention: retentionMs = 0 } = flags;
  const { advertise } = memberAddresses(flags);
  const store = await chooseStore(world, flags);
  const name = flags.name ?? hostname().toLowerCase();
  const { peerUrl } = store;
  const identity = await identify(world, flags, { name, peerUrl });
  await guard.refuseCopy(identity.record, identity.held.current(), peerUrl);
  const { options } = identity.settings;
  const server = httpsUrl(clusterAddress({ advertise }, identity));
  await keepKubeconfig(world, identity, memberKubeconfig(dataDirectory), server);
  const { runtimeConfig, serviceNodePortRange = defaults.serviceNodePortRange } = options;
  const [from = 0, to = 0] = serviceNodePortRange.split('-').map(Number);
  checkAcmeOptions(world.logger, options);
  const admissionControl = readAdmissionControl(options);
  const audit = sectionOptions('audit', options);
  const flowControl = readFlowControl(options);
  const encryptionFile = options.encryptionProviderConfig;
  const access = sectionOptions('access', options);
  const api = { runtimeConfig, nodePorts: { from, to }, admissionControl, audit, flowControl, encryptionFile, access };
  const directory = {
    dataDirectory,
    store,
    retentionMs,
    advertise,
    ownUrl: ownUrlOf(memberAddresses(flags)),
    history: flags,
    ...api,
  };
  const member = await startDiskMember(world, identity, directory);
  guard.record(peerUrl);
  clearNextStart(dataDirectory);
  return { identity, member, peerUrl };
}

/** Runs scheduler and controllers in a process of their own, since nothing may block the event loop that carries Raft. */
function keepControlLoops(world: World, options: ServerOptions, { record }: Identity, localUrl: string) {
  const { dataDir } = options;
  const supervisor = createSupervisor(world, { tableFile: memberProcessTable(dataDir) });
  const self = thisProgram();
  const flags = ['--data-dir', dataDir, '--server', localUrl, '--identity', record.name];
  if (options.manifestsDir) flags.push('--manifests-dir', options.manifestsDir);
  supervisor.keep({
    name: 'controllers',
    command: self.node,
    args: [...self.args, 'controllers', ...flags, ...flagsFor('controllers', options)],
    logFile: join(dataDir, 'logs', 'controllers.log'),
  });
  return supervisor;
}

/** Throws if the data directory is of the other kind. Changes nothing. */
async function chooseStore(world: World, options: ServerOptions): Promise<ServerStore> {
  const { dataDir, etcdServers } = options;
  const record = readMemberRecord(dataDir);
  const refuse = (why: string): never => {
    throw new CodedError('wrong-store', `start the member in ${dataDir}: ${why}, or use another --data-dir`);
  };
  if (!etcdServers)
    return record?.usesEtcd
      ? refuse('its data is in an etcd. Give --etcd-servers as before')
      : raftStore(world, options);
  if (!record?.usesEtcd && (record || (await inspectDirectory(dataDir)).hasLog))
    refuse("it holds a member of Trireme's own store. Leave out --etcd-servers");
  return connectEtcd(world, { ...options, etcdServers }, record !== undefined);
}

import { createWriteStream, mkdirSync, readFileSync } from 'node:fs';
import { thisProgram } from '@trireme/adapter-supervisor';
import { createLineLogger, createProcessTasks, createSystemRandom, createSystemTime } from '@trireme/adapter-system';
import { readUserConfiguration, readUserText } from '@trireme/adapter-terminal';
import { withTimeout } from '@trireme/async';
import { CodedError, isJsonObject, messageOf } from '@trireme/base';
import {
  createEtcdPages,
  createEtcdServer,
  createJwtTokens,
  durationMs,
  type EtcdServerTls,
  runAutoCompaction,
  type SignedTokens,
} from '@trireme/etcd-api';
import type { Clock, World } from '@trireme/ports';
import { sleep } from '@trireme/ports';
import type { Member } from '@trireme/store';
import { identifyMember } from './identify-member.ts';
import { createWorkerPasswords } from './passwords/worker-passwords.ts';
import { readFlags } from './read-flags.ts';
import { serveHelp } from './serve-help.ts';
import { type ServeOptions, serveOptions } from './serve-options.ts';
import { servePages } from './serve-pages.ts';
import { clearStartNote, writeStartNote } from './start-note.ts';
import { requireLog, startStore } from './start-store.ts';
import { etcdServices } from './store/etcd-services.ts';
import { explainFullDisk } from './store/full-disk.ts';
import { publishMember } from './store/publish-member.ts';
import { logDirectory, memberDirectory, readStoreRecord, writeStoreRecord } from './store-record.ts';
import { clientTls, peerTls } from './tls-files.ts';

const defaultTtlMs = 300_000;

/** The version of etcd whose API is served. */
const etcdVersion = '3.6.0';
const handOverMs = 2_000;

/** Makes the stopped member in `dataDir` the only one of its cluster. The app gives the engine that restores. */
type ForceNewCluster = (logger: World['logger'], dataDir: string, logDirectory: string) => Promise<void>;

/** Runs a member until a signal asks it to end, or its store fails. */
export async function serve(
  args: readonly string[],
  environment: NodeJS.ProcessEnv,
  forceNewCluster: ForceNewCluster,
): Promise<void> {
  const { values, remarks } = readFlags(args, environment, readConfig);
  if (values.get('help') === 'true') return void process.stdout.write(serveHelp());
  if (values.get('version') === 'true') {
    process.stdout.write(`etcd Version: ${etcdVersion}\nServed by: trireme store\nNode.js: ${process.version}\n`);
    return;
  }
  const options = serveOptions(values);
  const time = createSystemTime();
  const { logLevel: level, logFormat: format } = options;
  const logger = createLineLogger({ level, format, now: time.now, write: logOutput(options.logOutputs) });
  for (const remark of remarks) logger.log('info', remark);
  const world = { time, logger, random: createSystemRandom() };
  await runUntilEnd(
    world,
    options,
    await explainFullDisk(options.dataDir, () => start(world, options, forceNewCluster)),
  );
}

async function start(world: World, options: ServeOptions, forceNewCluster: ForceNewCluster) {
  const { time, logger } = world;
  mkdirSync(options.dataDir, { recursive: true, mode: 0o700 });
  const { dataDir } = options;
  const forPeers = await peerTls(options.peerTls, { dataDir, nowMs: time.now(), logger });
  const forClients = await clientTls(options.clientTls, { dataDir, nowMs: time.now(), logger });
  checkCertificates(options, forClients !== undefined, forPeers !== undefined);
  const known = readStoreRecord(options.dataDir);
  const record = known ?? (await identifyMember({ time, logger, tls: forPeers }, options));
  const directory = memberDirectory(dataDir);
  if (known) await requireLog(options, known);
  else {
    writeStartNote(directory, { type: record.joined ? 'join' : 'found' });
    writeStoreRecord(dataDir, record);
  }
  if (options.forceNewCluster && known) await forceNewCluster(logger, dataDir, logDirectory(options));
  const store = await startStore(world, options, readStoreRecord(dataDir) ?? record, forPeers);
  clearStartNote(directory);
  return { store, forClients };
}

async function runUntilEnd(
  world: World,
  options: ServeOptions,
  { store, forClients }: Awaited<ReturnType<typeof start>>,
): Promise<void> {
  const { time, logger } = world;
  const tasks = createProcessTasks(world);
  const ended = Promise.race([tasks.untilEnd(), untilFailure(store.member)]);
  const ports = await openClientPorts(world, options, store, forClients);
  const published = { name: options.name, clientUrls: options.advertiseClientUrls };
  tasks.start('publish the member', (signal) => publishMember(world, store.member, published, signal));
  const { autoCompaction } = options;
  const compacting = { time, logger, kv: store.member.kv, leads: () => store.member.isLeader() };
  if (autoCompaction) tasks.start('compact', (signal) => runAutoCompaction(compacting, autoCompaction, signal));
  const why = await ended;
  if (why instanceof Error) {
    logger.log('error', 'the store failed and has stopped', { error: why });
    process.exitCode = 1;
  } else logger.log('info', 'ending', { why });
  await Promise.all([tasks.stop(), handOver(world, store.member)]);
  await ports.close();
  await store.stop();
  process.exit();
}

function readConfig(file: string): Readonly<Record<string, unknown>> {
  try {
    return readUserConfiguration(file, 'bad-flag', ({ value }) => {
      if (value === null || isJsonObject(value)) return value ?? {};
      throw new Error('it is not a map of settings, such as "name: a"');
    });
  } catch (cause) {
    throw new CodedError('bad-flag', `store serve: --config-file: ${messageOf(cause)}`, { cause });
  }
}

function checkCertificates(options: ServeOptions, client: boolean, peer: boolean): void {
  const needs = (flag: string): Error =>
    new CodedError('bad-flag', `store serve: an https URL is given, and --${flag} is not. Give it, or use http.`);
  if (!client && [...options.listenClients, ...options.metrics].some(({ secure }) => secure)) throw needs('cert-file');
  if (!peer && options.listenPeers.secure) throw needs('peer-cert-file');
}

/** Opens everything that clients connect to. */
async function openClientPorts(
  world: World,
  options: ServeOptions,
  { member, metrics }: Pick<Awaited<ReturnType<typeof startStore>>, 'member' | 'metrics'>,
  tls: (() => EtcdServerTls) | undefined,
) {
  const signedTokens = signedTokensOf(options.authToken, world.time);
  const deps = { ...etcdServices(member, world.time, metrics), version: etcdVersion };
  const program = thisProgram().args.at(-1) ?? '';
  const server = await createEtcdServer({
    ...deps,
    users: {
      store: member.auth,
      passwords: createWorkerPasswords(program, options.bcryptCost),
      signedTokens,
      trustsCertificates: options.clientTls.clientCertAuth,
    },
    electionTimeoutMs: options.electionTimeoutMs,
    detailedMetrics: options.detailedMetrics,
    listen: options.listenClients.map(({ host, port, secure }) => ({ host, port, insecure: !secure })),
    tls,
    maxRequestBytes: options.maxRequestBytes,
    json: options.takesJson,
    logger: world.logger,
  });
  const pages = await servePages(createEtcdPages(deps), options.metrics, tls);
  return {
    async close() {
      pages.close();
      await server.close();
    },
  };
}

const untilFailure = (member: Member): Promise<Error> =>
  new Promise((resolve) =>
    member.onFailure((error) => resolve(error instanceof Error ? error : new Error(String(error)))),
  );

/** Transfers the leadership to another member, which avoids an election. */
async function handOver({ time, logger }: World, member: Member): Promise<void> {
  const { config } = member.status();
  if (!member.isLeader() || config.voters.length < 2) return;
  try {
    await withTimeout(time, handOverMs, member.transferLeadership(), () => undefined);
    for (let waited = 0; member.isLeader() && waited < handOverMs; waited += 20) await sleep(time, 20);
  } catch (error) {
    logger.log('warn', 'cannot transfer the leadership', { error: messageOf(error) });
  }
}

/** Returns a function that writes log lines to 'default' or 'stderr', 'stdout', or files. */
function logOutput(outputs: readonly string[]): (line: string) => void {
  const writers = outputs.map((output) => {
    if (output === 'stdout') return process.stdout;
    if (output === 'default' || output === 'stderr' || output.startsWith('systemd')) return process.stderr;
    return output === '/dev/null' ? undefined : createWriteStream(output, { flags: 'a', mode: 0o640 });
  });
  return (line) => {
    for (const writer of writers) writer?.write(line);
  };
}

/** Reads etcd's --auth-token. Undefined for simple tokens, which the members remember. */
function signedTokensOf(flag: string, clock: Pick<Clock, 'now'>): SignedTokens | undefined {
  const [type, ...pairs] = flag.split(',');
  if (type === 'simple' || type === '') return undefined;
  const settings = new Map(pairs.map((pair) => pair.split('=') as [string, string]));
  if (type !== 'jwt' || settings.size < pairs.length || pairs.some((pair) => pair.split('=').length !== 2))
    throw wrong(`'${flag}' is neither 'simple' nor 'jwt,sign-method=METHOD,priv-key=FILE'`);
  const signMethod = settings.get('sign-method') ?? '';
  const read = (name: string): Buffer | undefined => {
    const file = settings.get(name);
    if (!file) return undefined;
    // Every byte of an HMAC secret counts. The other keys are PEM text.
    return signMethod.startsWith('HS') ? readFileSync(file) : Buffer.from(readUserText(file));
  };
  const ttl = settings.get('ttl');
  const ttlMs = ttl ? durationMs(ttl) : defaultTtlMs;
  if (!ttlMs) throw wrong(`the ttl '${ttl}' is not a duration like 5m`);
  try {
    return createJwtTokens({ signMethod, publicKey: read('pub-key'), privateKey: read('priv-key'), ttlMs }, clock);
  } catch (cause) {
    throw wrong(messageOf(cause), cause);
  }
}

function wrong(why: string, cause?: unknown): CodedError<'bad-flag'> {
  return new CodedError('bad-flag', `store serve: --auth-token: ${why}`, { cause });
}

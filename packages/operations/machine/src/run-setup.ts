import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { readKubeconfig } from '@trireme/adapter-credentials';
import {
  allowFirstStart,
  type Config,
  defaultConfigFile,
  forgetData,
  installRelease,
  parseEnvironment,
  readConfig,
  readDataRecord,
  recordFirstCommand,
  removeService,
  serviceFiles,
  setupLine,
  startProblem,
  switchRelease,
  systemctl,
  withChanges,
  writeConfig,
} from '@trireme/adapter-installation';
import { endProcess, programRoot } from '@trireme/adapter-supervisor';
import { createSystemTime, httpsUrl, writeFileDurably } from '@trireme/adapter-system';
import { createProgress, type Progress, withCommandName } from '@trireme/adapter-terminal';
import { type AgentOptions, clusterCidrOf, expiryProblem, nodeNameOf, readNodeIdentity } from '@trireme/agent';
import { CodedError, hasCode, hourMs, invariant } from '@trireme/base';
import { requestJson } from '@trireme/client';
import { type CreateTokenRequest, tokensPath } from '@trireme/membership';
import { memberKubeconfig, readMemberRecord } from '@trireme/membership/node';
import type { HttpTransport } from '@trireme/ports';
import { advertisedAddress, type ServerOptions } from '@trireme/server';
import { defaults } from '@trireme/settings';
import { refuseMissingData } from './data-problems.ts';
import { freeOwnName } from './free-own-name.ts';
import { formatFindings } from './host-check/finding.ts';
import { findOverlaps } from './host-check/judge-machine.ts';
import { ownRelease, refuseOtherRelease } from './keep-release.ts';
import { type MachinePlan, planMachine } from './plan-machine.ts';
import { prepareCertificates, prepareHost } from './prepare-host.ts';
import { memberProblem, memberTransport, nodeProblem, using } from './readiness.ts';
import type { FlagReader, SetupRequest } from './setup-request.ts';
import { requireAdministrator, type Service, startService, textOf, thisHost, waitForService } from './start-service.ts';

export { planMachine, prepareHost };

interface Setup extends MachinePlan {
  readonly flags: FlagReader;
  readonly progress: Progress;
  readonly timeoutMs: number;
  readonly release: string;
}

/** Makes this machine a server and a node, or a node only, and resolves when they are ready. Can be repeated. */
export async function runSetup(flags: FlagReader, request: SetupRequest): Promise<void> {
  requireSystemd();
  const progress = createProgress();
  const plan = planMachine(flags, request);
  const dataDirs = [flags.optionsOf('server', plan.config).dataDir, flags.optionsOf('agent', plan.config).dataDir];
  refuseOtherRelease({ dataDirs, starts: Object.values(plan.earlier) }, request);
  await refuseMissingData(flags, plan);
  const planned = plan.withServer ? flags.optionsOf('server', plan.config) : undefined;
  await prepareHost(progress, planned, flags.optionsOf('agent', plan.config), request);
  const undo = prepareUndo();
  const hadServer = existsSync(serviceFiles('server').unit);
  // Nothing can start a process again that was started by hand.
  let canUndo = !plan.earlier.server?.process && !plan.earlier.agent?.process;
  const release = await installProgram(progress);
  const setup = { ...plan, flags, progress, timeoutMs: request.timeoutMs, release };
  try {
    writeConfig(plan.config);
    const server = plan.withServer ? await setUpServer(setup) : undefined;
    // The cluster now counts on a new member, even if the agent fails.
    if (server && !hadServer) canUndo = false;
    await setUpAgent(setup, server);
    forgetChange(plan.config.file);
    if (!request.isAdoption) await printNextSteps(setup, server);
  } catch (error) {
    if (canUndo && hasCode(error, 'service-fails')) {
      undo();
      progress.line('Settings and services are again as they were before this command.');
    } else progress.line(`The flags of this command stay in ${plan.config.file}.`);
    throw error;
  }
}

/** Returns the name of the release. */
export function installProgram(progress: Progress): Promise<string> {
  return progress.stage('install the program', async (note) => {
    const own = ownRelease();
    const { name, directory } = own && !startProblem(own.command) ? own : installRelease({ source: programRoot() });
    switchRelease(name);
    recordFirstCommand(programRoot());
    note(directory);
    return name;
  });
}

/** `--change-setting` is for one start. In the file it would let later mistakes pass. */
function forgetChange(file: string): void {
  writeConfig({ file, entries: readConfig(file).entries.filter(({ key }) => key !== 'change-setting') });
}

function requireSystemd(): void {
  const host = thisHost();
  requireAdministrator(host);
  if (!host.systemctl)
    throw new CodedError(
      'no-systemd',
      'set up this machine: systemd does not run here. Start ./trireme server and ./trireme agent with your own service manager, or use ./trireme up',
    );
}

async function setUpServer(setup: Setup): Promise<ServerOptions> {
  const options = setup.flags.optionsOf('server', setup.config);
  await setup.progress.stage('server ready', async (note) => {
    await takeOver(setup, { part: 'server', dataDir: options.dataDir, token: setup.tokens.server, inputs: options });
    await waitForService('server', setup.timeoutMs, () => memberProblem(options), note);
  });
  await prepareCertificates(setup.progress, options);
  mkdirSync(options.manifestsDir ?? defaults.manifestsDir, { recursive: true, mode: 0o700 });
  return options;
}

async function setUpAgent(setup: Setup, server: ServerOptions | undefined): Promise<void> {
  const { flags, progress } = setup;
  const agent = flags.optionsOf('agent', setup.config);
  const name = nodeNameOf(agent);
  const directory = join(agent.dataDir, 'nodes', name);
  const hasPlugin = agent.podNetwork === 'off';
  await progress.stage(`node ${name} ${hasPlugin ? 'started' : 'Ready'}`, async (note) => {
    // A node whose CA was replaced while its certificates expired cannot renew them.
    const needsToken = server && (!readNodeIdentity(directory) || expiryProblem(directory, Date.now()));
    const { config, token } = needsToken
      ? await inviteNode(setup, server, agent, readNodeIdentity(directory) ? undefined : name)
      : { ...setup, token: setup.tokens.agent };
    const inputs = flags.optionsOf('agent', config);
    const startedMs = await takeOver(setup, {
      part: 'agent',
      dataDir: agent.dataDir,
      token,
      inputs,
      shutdownMs: agent.shutdownGracePeriod,
    });
    await waitForService('agent', setup.timeoutMs, () => nodeProblem(directory, startedMs, hasPlugin), note);
  });
  if (hasPlugin) progress.line('  The node is Ready when your network plugin runs.');
  // A machine that joins knows the ranges of its cluster only now.
  const hasJoined = agent.runtime === 'containerd' && server?.join.length !== 0;
  const identity = hasJoined ? readNodeIdentity(directory) : undefined;
  const overlaps = identity ? await findOverlaps({ ...identity.network, podCidr: clusterCidrOf(identity) }) : [];
  if (overlaps.length > 0) progress.line(formatFindings(overlaps));
}

/** Starts the service in place of a process that was started by hand. Token and variables of an earlier start stay. */
async function takeOver({ earlier, release }: Setup, service: Service): Promise<number> {
  const running = earlier[service.part]?.process;
  if (running) await endProcess(createSystemTime(), running.pid, running.startMark, 30_000);
  const files = serviceFiles(service.part);
  allowFirstStart(service.part);
  return startService(thisHost(), {
    ...service,
    token: service.token ?? textOf(files.token)?.trim(),
    variables: parseEnvironment(textOf(files.environment) ?? ''),
    inputs: [release, comparable(service.inputs)],
  });
}

/** Options as text that does not depend on the order of the file's lines. */
function comparable(options: unknown): string {
  const entries = Object.entries(options as object).sort(([a], [b]) => a.localeCompare(b));
  return JSON.stringify(entries, (_, value) => (value instanceof Map ? [...value] : value));
}

/** Lets the agent join through the server beside it. The answer names all members, so the agent then works without this one. */
async function inviteNode(
  { config: before }: Setup,
  server: ServerOptions,
  agent: AgentOptions,
  /** The name of a node that has no identity. */
  newName: string | undefined,
): Promise<{ readonly config: Config; readonly token: string }> {
  const own = httpsUrl(advertisedAddress(server)).replace('https://', '');
  const value = [...new Set([own, ...agent.join])];
  const config = { ...before, entries: withChanges(before.entries, [{ section: 'agent', key: 'join', value }]) };
  writeConfig(config);
  return askServer(server, async (transport) => {
    const addresses = Object.values(networkInterfaces()).flatMap((link) => link?.map(({ address }) => address) ?? []);
    if (newName !== undefined) await freeOwnName({ time: createSystemTime(), transport }, newName, addresses);
    return { config, token: await createToken(transport, { role: 'agent', ttlMs: hourMs }) };
  });
}

/** The line for the other servers is the only text on standard output, so that scripts can use it. */
async function printNextSteps({ progress, config }: Setup, server: ServerOptions | undefined): Promise<void> {
  const record = server && readMemberRecord(server.dataDir);
  progress.line(
    `\nThis machine is ${server ? 'a server and ' : ''}a node, also after each boot. Its settings: ${config.file}`,
  );
  if (!record || record.joined) return;
  if (server.backupInterval !== 0 && server.backupPassphraseFile === undefined)
    progress.line(
      withCommandName(
        'Backups open only with a passphrase. Keep it away from these machines: ./trireme backup passphrase',
      ),
    );
  const address = readKubeconfig(memberKubeconfig(server.dataDir), record.clusterName).server.replace('https://', '');
  const token = await askServer(server, (transport) => createToken(transport, { role: 'server', ttlMs: 24 * hourMs }));
  progress.line(
    'Run this line on each other server, within 24 hours. For a machine that is a node only: ./trireme token\n',
  );
  process.stdout.write(`${setupLine(token, address)}\n`);
}

function askServer<T>(server: ServerOptions, work: (transport: HttpTransport) => Promise<T>): Promise<T> {
  const transport = memberTransport(server);
  invariant(transport, 'the member was ready');
  return using(transport, work);
}

export async function createToken(transport: HttpTransport, body: CreateTokenRequest): Promise<string> {
  const request = { what: 'create a token', method: 'POST', path: tokensPath, body } as const;
  return (await requestJson<{ readonly token: string }>(transport, request)).token;
}

/**
 * Notes the machine's settings and units. The returned function puts them back: it restarts the services that have changed,
 * and removes those that are new. Data stays.
 */
function prepareUndo(): () => void {
  const services = [serviceFiles('server'), serviceFiles('agent')];
  const files = [defaultConfigFile, ...services.flatMap(({ unit, environment, token }) => [unit, environment, token])];
  const texts = new Map(files.map((file) => [file, textOf(file)]));
  return () => {
    const changed = services.filter(({ unit }) => textOf(unit) !== texts.get(unit));
    for (const { unitName } of changed) systemctl('stop', unitName);
    for (const [file, text] of texts) {
      if (text === undefined) rmSync(file, { force: true });
      else writeFileDurably(file, text, file.endsWith('.service') ? 0o644 : 0o600);
    }
    systemctl('daemon-reload');
    for (const service of changed) {
      if (texts.get(service.unit) === undefined) removeService(service);
      else systemctl('start', service.unitName);
    }
    // Takes back the permission for a first start.
    for (const part of ['server', 'agent'] as const) if (!readDataRecord(part)) forgetData(part);
  };
}

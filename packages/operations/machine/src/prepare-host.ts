import { describeMissing, machineNetwork, openPorts, portText } from '@trireme/adapter-host-network';
import { parseAddress, runCommand } from '@trireme/adapter-system';
import type { Progress } from '@trireme/adapter-terminal';
import type { AgentOptions } from '@trireme/agent';
import { CodedError, messageOf, parseIp } from '@trireme/base';
import { drbdProblem } from '@trireme/replication/linux';
import { clusterSettingsIn, memberAddresses, type ServerOptions } from '@trireme/server';
import { type CheckName, formatFindings } from './host-check/finding.ts';
import { type HostNeeds, portsOfCopies, portsOfRoles } from './host-check/host-needs.ts';
import { checkHost } from './host-check/judge-machine.ts';
import { checkContainerHost, installPackages } from './host-check/system-packages.ts';
import { partIn } from './machine-parts.ts';

/**
 * Installs missing packages, checks the machine and opens its firewall. Throws 'obstacles' with their remedies, unless the machine
 * is a node already: `setup` may be the way to repair it.
 */
export async function prepareHost(
  progress: Progress,
  server: ServerOptions | undefined,
  agent: AgentOptions,
  { opensPorts }: { readonly opensPorts: boolean },
  skipped: readonly CheckName[] = [],
): Promise<void> {
  await checkGivenAddresses(progress, server, agent);
  const needs = needsOf(server, agent);
  const host = needs.node ? await checkContainerHost(needs.hasRuntime) : undefined;
  if (host?.capable && !host.ready)
    await progress.stage('install system packages', (note) => installPackages(host.missingPackages, note));
  // The cluster may have a repository, or get one later, without a flag on this machine.
  if ((await runCommand('restic', ['version'])).code !== 0)
    await progress.stage('install restic', (note) =>
      installPackages(['restic'], note).catch((error: unknown) => {
        if (server?.backupRepository) throw error;
        progress.line(
          '  restic is not available. Install it before the cluster gets a repository for backups. RHEL and its rebuilds have it in EPEL.',
        );
      }),
    );
  // The check below warns if it is still missing.
  if (needs.node && (await runCommand('rsync', ['--version'])).code !== 0)
    await progress.stage('install rsync', (note) => installPackages(['rsync'], note).catch(() => undefined));
  if (needs.wireguard && (await runCommand('wg', ['--version'])).code !== 0)
    await progress.stage('install wireguard-tools', (note) => installPackages(['wireguard-tools'], note));
  const warnings = await progress.stage('check this machine', async () => {
    const found = (await checkHost(needs)).filter(
      ({ status, check }) => (status === 'obstacle' || status === 'warning') && !skipped.includes(check),
    );
    const obstacles = found.filter(({ status, check }) => status === 'obstacle' && check !== 'firewall');
    if (obstacles.length > 0 && !partIn(agent.dataDir))
      throw new CodedError('obstacles', `set up this machine:\n${formatFindings(obstacles)}`);
    return found.filter(({ check }) => check !== 'firewall' || !opensPorts);
  });
  if (warnings.length > 0) progress.line(formatFindings(warnings));
  if (!opensPorts) return;
  // A thousand ports stay closed on a machine that cannot use them.
  const hasDrbd = needs.node && (await drbdProblem().catch(messageOf)) === undefined;
  const opened = await openPorts([
    ...needs.ports.filter((port) => port.public),
    ...(hasDrbd ? portsOfCopies(needs) : []),
  ]);
  if (opened) progress.line(`  Opened in ${opened.firewall}: ${opened.ports.map(portText).join(', ')}`);
}

/** Call it once the server runs: a server that joins learns only then that its cluster orders certificates. */
export async function prepareCertificates(progress: Progress, { acmeEmail, dataDir }: ServerOptions): Promise<void> {
  if (!(acmeEmail ?? clusterSettingsIn(dataDir).acmeEmail) || (await runCommand('lego', ['--version'])).code === 0)
    return;
  await progress.stage('install lego', (note) =>
    installPackages(['lego'], note).catch(() =>
      progress.line(
        '  lego is not available, so this server cannot order certificates. Put its release into /usr/local/bin.',
      ),
    ),
  );
}

/** A service would wait for a mistyped address for ever. A router may translate that of a server, but not that of a node. */
async function checkGivenAddresses(
  progress: Progress,
  server: ServerOptions | undefined,
  agent: AgentOptions,
): Promise<void> {
  const advertised = server?.advertiseAddress ?? '';
  for (const address of agent.nodeIp?.split(',') ?? []) {
    if (await machineNetwork.has(address)) continue;
    const flags = address === advertised ? '--advertise-address and --node-ip' : '--node-ip';
    const next = `Give ${flags} an address of this machine, or wait until the address has come`;
    throw new CodedError('bad-address', `set up this machine: ${describeMissing(machineNetwork, address)}. ${next}`);
  }
  if (parseIp(advertised) && !(await machineNetwork.has(advertised)))
    progress.line(`  Check --advertise-address: ${describeMissing(machineNetwork, advertised)}.`);
}

function needsOf(server: ServerOptions | undefined, agent: AgentOptions): HostNeeds {
  const node = agent.runtime === 'containerd';
  const own = server && { api: memberAddresses(server).advertise.port, peer: parseAddress(server.peerListen).port };
  const founds = server?.join.length === 0 && !partIn(server.dataDir);
  const wireguard = node && agent.nodeRoutes === 'wireguard';
  return {
    node,
    hasRuntime: agent.containerRuntimeEndpoint !== undefined,
    wireguard,
    ports: portsOfRoles({ server: server !== undefined, node, wireguard }, { ...own, kubelet: agent.kubeletPort }),
    dataDir: (server ?? agent).dataDir,
    ...(founds && { podCidr: server.podCidr, serviceCidr: server.serviceCidr }),
    ...((founds || server?.changeSetting) && { extraPodCidr: server.extraPodCidr }),
  };
}

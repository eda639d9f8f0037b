import { resolve } from 'node:path';
import { escapeControls } from '@trireme/base';

export interface ServiceUnit {
  readonly part: ServicePart;
  /** The command line, without secrets. */
  readonly command: readonly string[];
  /** Without secrets, because all users can read the unit. */
  readonly environment: Readonly<Record<string, string>>;
  readonly environmentFile: string;
  /** The time for pods to end when the machine shuts down. Default: a minute for an agent. */
  readonly shutdownMs?: number | undefined;
  /** The data directory, and the mount point above it. */
  readonly data?: { readonly directory: string; readonly mountPoint: string } | undefined;
  /** Stands for the inputs of the service outside the unit, so that the text changes when the service needs a restart. */
  readonly revision?: string;
}

/**
 * systemd stops units in the reverse order of their start. The agent ends its pods while it can still report to the local server and
 * their volumes are still mounted. This is only an order: the agent also runs while these units are missing or have failed.
 * Docker sets the policy of FORWARD to DROP only if forwarding is still off, so it starts first, also if it is not the node's runtime.
 */
const startsAfter = {
  server: 'network-online.target',
  agent:
    'network-online.target remote-fs.target iscsid.service containerd.service crio.service docker.service cri-docker.service trireme-server.service',
} as const;

const descriptions = {
  server: 'Trireme server: store, API, scheduler and controllers of a Kubernetes cluster',
  agent: 'Trireme agent: a node of a Kubernetes cluster',
} as const;

/**
 * The text of a systemd unit (systemd.service(5)). systemd ends only the main process of the service: containers, containerd and
 * the proxy continue, and the next start adopts them.
 */
export function unitFile(unit: ServiceUnit): string {
  const { part, command, environment, environmentFile, revision, data } = unit;
  const { shutdownMs = part === 'agent' ? 60_000 : 0 } = unit;
  const variables = Object.entries(environment).map(([name, value]) => `Environment=${quoteWord(`${name}=${value}`)}`);
  const needsDisk = data ? `RequiresMountsFor=${quoteWord(data.directory)}\n` : '';
  // systemd does not try a service again whose mount has failed. So a mount that succeeds later starts the service.
  const mount = data && data.mountPoint !== '/' ? ` ${mountUnitOf(data.mountPoint)}` : '';
  return `${revision ? `# Revision ${revision}\n` : ''}[Unit]
Description=${descriptions[part]}
Wants=network-online.target
After=${startsAfter[part]}
${needsDisk}# Restarts are not limited, because a member may have to wait for others that start later.
StartLimitIntervalSec=0

[Service]
Type=exec
ExecStart=${command.map(quoteArgument).join(' ')}
${variables.join('\n')}
EnvironmentFile=-${environmentFile.replaceAll('%', '%%')}
KillMode=process
Restart=always
RestartSec=2
TimeoutStopSec=${30 + Math.ceil(shutdownMs / 1000)}
# Controllers, proxy and containerd inherit this. Each container gets a score of its own.
OOMScoreAdjust=-999
LimitNOFILE=1048576
LimitNPROC=infinity
TasksMax=infinity

[Install]
WantedBy=multi-user.target${mount}
`;
}

/** Only `setup` gives a unit a revision. */
export function isUnitOfSetup(text: string): boolean {
  return text.startsWith('# Revision ');
}

/** The units that start the service, in a text of `unitFile`. */
export function wantedBy(text: string): readonly string[] {
  return /^WantedBy=(.*)$/m.exec(text)?.[1]?.split(' ') ?? [];
}

/** As `systemd-escape --path --suffix=mount`. */
function mountUnitOf(mountPoint: string): string {
  const escapeBytes = (text: string): string => Buffer.from(text).toString('hex').replaceAll(/../g, '\\x$&');
  return `${mountPoint
    .slice(1)
    .replaceAll(/^\.|[^\w:./]+/g, escapeBytes)
    .replaceAll('/', '-')}.mount`;
}

/** The command line in a text of `unitFile`. */
export function commandOfUnit(text: string): readonly string[] {
  const line = /^ExecStart=(.*)$/m.exec(text)?.[1] ?? '';
  return (line.match(/"(?:\\.|[^"\\])*"|\S+/g) ?? [])
    .map((word) => (word.startsWith('"') ? (JSON.parse(word) as string) : word))
    .map((word) => word.replaceAll('%%', '%').replaceAll('$$', '$'));
}

/** The variables in a text of `environmentText`, or in one with `NAME=value` lines. */
export function parseEnvironment(text: string): Readonly<Record<string, string>> {
  const lines = [...text.matchAll(/^(\w+)=(?:"((?:\\.|[^"\\])*)"|'([^']*)'|(.*))/gm)];
  return Object.fromEntries(
    lines.map(([, name, double, single, plain]) => [name, double?.replaceAll(/\\(.)/g, '$1') ?? single ?? plain]),
  );
}

/** The proxy, CAs and settings of the installing shell, because systemd starts services without them. */
export function inheritedEnvironment(environment: NodeJS.ProcessEnv): Readonly<Record<string, string>> {
  const own = ['TRIREME_ROOT', 'TRIREME_COMMAND', 'TRIREME_TOKEN'];
  const entries = Object.entries(environment).filter(
    ([name, value]) =>
      value && !own.includes(name) && /^(TRIREME_.*|https?_proxy|no_proxy|all_proxy|SSL_CERT_(FILE|DIR))$/i.test(name),
  );
  const home = environment.TRIREME_HOME ? { TRIREME_HOME: resolve(environment.TRIREME_HOME) } : {};
  return { ...(Object.fromEntries(entries) as Record<string, string>), ...home };
}

/** The text of a file for EnvironmentFile=. */
export function environmentText(environment: Readonly<Record<string, string>>): string {
  const lines = Object.entries(environment).map(
    ([name, value]) => `${name}="${value.replaceAll(/["\\$\x60]/g, '\\$&')}"\n`,
  );
  return lines.join('');
}

/** systemd replaces `$NAME` by the variable's value, also within quotes, so each `$` is doubled. */
export function quoteArgument(text: string): string {
  return quoteWord(text.replaceAll('$', '$$$$'));
}

function quoteWord(text: string): string {
  const safe = text.replaceAll('%', '%%');
  // A line break would end the setting. systemd reads JSON's escapes.
  return /^[\w@%+=:,./$-]+$/.test(safe) ? safe : `"${escapeControls(safe.replaceAll(/["\\]/g, '\\$&'))}"`;
}

export type ServicePart = 'server' | 'agent';

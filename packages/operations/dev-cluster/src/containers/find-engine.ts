import { runCommand } from '@trireme/adapter-system';
import { CodedError, getOwn, messageOf } from '@trireme/base';
import { askEngine, choosingVariables, type Engine, enginePrograms } from './engine.ts';

export interface EngineFacts {
  /** As Node.js names it. */
  readonly arch: string;
  /** Why it cannot run nodes. */
  readonly obstacle: string | undefined;
}

export interface FoundEngine extends EngineFacts {
  readonly engine: Engine;
}

/** The fields of `docker info`, and in `host` those of `podman info`. */
export interface EngineInfo {
  readonly ServerErrors?: readonly string[];
  readonly OSType?: string;
  readonly Architecture?: string;
  readonly CgroupVersion?: string;
  readonly SecurityOptions?: readonly string[] | null;
  readonly host?: {
    readonly os: string;
    readonly arch: string;
    readonly cgroupVersion: string;
    readonly security: { readonly rootless: boolean };
    readonly idMappings?: { readonly uidmap: readonly unknown[] | null };
  };
}

const architectures = { x86_64: 'x64', amd64: 'x64', aarch64: 'arm64', arm64: 'arm64' };
/** Docker Desktop may have to wake its machine. */
const answerMs = 60_000;

export function judgeEngine({ host, ...docker }: EngineInfo): EngineFacts {
  const [system, cpu = ''] = [host?.os ?? docker.OSType, host?.arch ?? docker.Architecture];
  const isRootless = host?.security.rootless ?? docker.SecurityOptions?.includes('name=rootless');
  const arch = getOwn(architectures, cpu);
  const obstacles = [
    system !== 'linux' && `it runs containers of ${system}. Switch it to Linux containers`,
    !arch && `its processor is ${cpu}, and nodes need x86-64 or arm64`,
    isRootless &&
      !(host?.cgroupVersion ?? docker.CgroupVersion)?.endsWith('2') &&
      'without root it needs cgroup v2, and its machine has v1. Boot that with systemd.unified_cgroup_hierarchy=1, or run the engine as root',
    isRootless &&
      host?.idMappings?.uidmap?.length === 1 &&
      'your user has no subordinate ids. Add 65536 to /etc/subuid and /etc/subgid, and run: podman system migrate',
  ];
  return { arch: arch ?? cpu, obstacle: obstacles.find(Boolean) || undefined };
}

/** Throws 'no-engine' if the engine does not answer. */
export async function inspectEngine(engine: Engine): Promise<FoundEngine> {
  try {
    const info = JSON.parse(await askEngine(engine, ['info', '--format', '{{json .}}'], answerMs)) as EngineInfo;
    if (info.ServerErrors?.length) throw new Error(info.ServerErrors.join());
    return { engine, ...judgeEngine(info) };
  } catch (cause) {
    const why = messageOf(cause).replace(`${engine.program} info: `, '').replaceAll('\n', ' ');
    throw new CodedError('no-engine', `${engine.program} does not answer (${why})`, { cause });
  }
}

/** False for an address on another machine. */
export function isLocalAddress(address: string): boolean {
  return /^($|unix:|npipe:|\w+:\/\/([^@/]*@)?(localhost|127\.0\.0\.1|\[::1\])([:/]|$))/.test(address);
}

/** The engine that the user's client would use now, and its address. */
async function currentEngine(program: Engine['program']): Promise<{ engine: Engine; address: string }> {
  const given = choosingVariables[program].flatMap((name) => (process.env[name] ? [[name, process.env[name]]] : []));
  const variables: Record<string, string> = Object.fromEntries(given);
  const engine = { program, variables };
  if (program === 'docker') {
    const format = '{{.Name}} {{.Endpoints.docker.Host}}';
    const [name = '', address = ''] = (await askEngine(engine, ['context', 'inspect', '--format', format])).split(' ');
    if (!variables.DOCKER_HOST) variables.DOCKER_CONTEXT = name;
    return { engine, address: variables.DOCKER_HOST ?? address };
  }
  const { CONTAINER_HOST: address = '', CONTAINER_CONNECTION: wanted } = variables;
  // On Linux, Podman uses no connection unless it is told to.
  if (!wanted && (address || process.platform === 'linux')) return { engine, address };
  const text = await askEngine(engine, ['system', 'connection', 'list', '--format', 'json']);
  const connections = JSON.parse(text) as readonly { Name: string; URI: string; Default: boolean }[];
  const found = connections.find(({ Name, Default }) => (wanted ? Name === wanted : Default));
  if (found) variables.CONTAINER_CONNECTION = found.Name;
  return { engine, address: found?.URI ?? '' };
}

/** The engine of this name, or else the first usable one on this machine. Throws 'no-engine' with the reason of each. */
export async function findEngine(wanted: Engine['program'] | undefined): Promise<FoundEngine> {
  const reasons: string[] = [];
  for (const program of wanted ? [wanted] : enginePrograms) {
    try {
      const { code, stdout } = await runCommand(program, ['--version'], { env: process.env });
      if (code === 127) throw new Error(`${program} is not installed`);
      // The package podman-docker installs Podman under Docker's name.
      const { engine, address } = await currentEngine(/podman/i.test(stdout) ? 'podman' : program);
      if (!wanted && !isLocalAddress(address))
        throw new Error(`${program} is on another machine, which needs --driver ${program}`);
      const found = await inspectEngine(engine);
      if (!found.obstacle) return found;
      reasons.push(`${engine.program} cannot run nodes: ${found.obstacle}`);
    } catch (error) {
      reasons.push(messageOf(error));
    }
  }
  throw new CodedError('no-engine', [...new Set(reasons)].join('; '));
}

import { stringify } from 'smol-toml';
import { type ConfigAddition, type TomlTable, withAdditions } from './config-additions.ts';
import { type RuntimeHandler, runcShim } from './runtime-handlers.ts';

/** Options for the containerd of one node. Paths are absolute. */
export interface ContainerdConfigOptions {
  /** '1.6.20' or '2.0.1'. The format of the file depends on it. */
  readonly version: string;
  readonly root: string;
  readonly state: string;
  readonly socket: string;
  readonly sandboxImage?: string | undefined;
  readonly cniBin: string;
  readonly cniConf: string;
  readonly registryConfig: string;
  /** The host does not allow a lower oom_score_adj, because CAP_SYS_RESOURCE is missing. See `detectHost`. */
  readonly restrictOomScoreAdj: boolean;
  /** Gives containers SELinux labels. Default false. */
  readonly selinux?: boolean | undefined;
  readonly snapshotter: 'overlayfs' | 'native';
  /** Closes exec, attach and port-forward connections without traffic after this time. 0: never. */
  readonly streamIdleTimeoutMs: number;
  /** For plugins of NRI, from containerd 1.7 on. */
  readonly nriSocket: string;
  /** Beside runc. */
  readonly handlers?: readonly RuntimeHandler[] | undefined;
  readonly additions?: readonly ConfigAddition[] | undefined;
}

/** For a node without the local sandbox image. */
export const defaultSandboxImage = 'registry.k8s.io/pause:3.10';

/** Plugins for devices and file systems that nodes do not use. They log errors at each start. */
const disabledPlugins = [
  'io.containerd.snapshotter.v1.aufs',
  'io.containerd.snapshotter.v1.btrfs',
  'io.containerd.snapshotter.v1.devmapper',
  'io.containerd.snapshotter.v1.zfs',
  'io.containerd.snapshotter.v1.blockfile',
  'io.containerd.tracing.processor.v1.otlp',
  'io.containerd.internal.v1.tracing',
  'io.containerd.internal.v1.opt',
];

/**
 * The configuration file of containerd: version 2 for containerd 1.x, and version 3 for 2.x. It must not use deprecated
 * names, because containerd reports their warnings as a false runtime condition.
 */
export function containerdConfig(options: ContainerdConfigOptions): string {
  const modern = isAtLeast(options.version, 2, 0);
  // The machine has one default socket for NRI, and each containerd that starts would take it from the others.
  const nri = { 'io.containerd.nri.v1.nri': { disable: false, socket_path: options.nriSocket } };
  const config = {
    version: modern ? 3n : 2n,
    root: options.root,
    state: options.state,
    disabled_plugins: disabledPlugins,
    grpc: { address: options.socket, max_recv_message_size: 16777216n, max_send_message_size: 16777216n },
    plugins: {
      ...(modern ? modernPlugins(options) : classicPlugins(options)),
      ...(isAtLeast(options.version, 1, 7) && nri),
    },
  };
  return stringify(withAdditions(config, options.additions ?? []), { numbersAsFloat: true });
}

/** Throws 'bad-containerd-config' if `containerdConfig` would refuse the additions. */
export function checkAdditions(version: string, additions: readonly ConfigAddition[]): void {
  withAdditions({ version: isAtLeast(version, 2, 0) ? 3n : 2n }, additions);
}

function isAtLeast(version: string, major: number, minor: number): boolean {
  const [, ownMajor = 1, ownMinor = 0] = (/^v?(\d+)\.(\d+)/.exec(version) ?? []).map(Number);
  return ownMajor > major || (ownMajor === major && ownMinor >= minor);
}

function streamServer({ streamIdleTimeoutMs }: ContainerdConfigOptions): TomlTable {
  return {
    stream_server_address: '127.0.0.1',
    stream_server_port: '0',
    disable_tcp_service: true,
    stream_idle_timeout: `${streamIdleTimeoutMs}ms`,
  };
}

function runtimeTable(options: ContainerdConfigOptions): TomlTable {
  return {
    restrict_oom_score_adj: options.restrictOomScoreAdj,
    ...(options.selinux && { enable_selinux: true }),
    netns_mounts_under_state_dir: true,
    enable_unprivileged_ports: true,
    enable_unprivileged_icmp: true,
  };
}

function runtimes({ handlers = [], state }: ContainerdConfigOptions, more: TomlTable = {}): TomlTable {
  const all: readonly RuntimeHandler[] = [{ name: 'runc', type: runcShim }, ...handlers];
  const tables = all.map(({ name, type, binary }) => {
    // The default root of runc is shared by the whole host. Nodes would remove each other's containers.
    const options = { SystemdCgroup: false, Root: `${state}/${name}`, ...(binary && { BinaryName: binary }) };
    return [name, { runtime_type: type, ...more, ...(type === runcShim && { options }) }];
  });
  return { default_runtime_name: 'runc', runtimes: Object.fromEntries(tables) };
}

function classicPlugins(options: ContainerdConfigOptions): TomlTable {
  return {
    'io.containerd.grpc.v1.cri': {
      sandbox_image: options.sandboxImage ?? defaultSandboxImage,
      ...runtimeTable(options),
      ...streamServer(options),
      // containerd 2.x has it on by default.
      ...(isAtLeast(options.version, 1, 7) && { enable_cdi: true }),
      containerd: { snapshotter: options.snapshotter, ...runtimes(options) },
      cni: { bin_dir: options.cniBin, conf_dir: options.cniConf, max_conf_num: 1n },
      registry: { config_path: options.registryConfig },
    },
  };
}

function modernPlugins(options: ContainerdConfigOptions): TomlTable {
  const { snapshotter } = options;
  const binaries = isAtLeast(options.version, 2, 1) ? { bin_dirs: [options.cniBin] } : { bin_dir: options.cniBin };
  return {
    'io.containerd.cri.v1.images': {
      snapshotter,
      pinned_images: { sandbox: options.sandboxImage ?? defaultSandboxImage },
      registry: { config_path: options.registryConfig },
    },
    'io.containerd.cri.v1.runtime': {
      ...runtimeTable(options),
      containerd: runtimes(options, { snapshotter }),
      cni: { ...binaries, conf_dir: options.cniConf, max_conf_num: 1n },
    },
    'io.containerd.grpc.v1.cri': streamServer(options),
  };
}

/** No server listens on the discard port, so connections fail at once. */
const closed = 'http://127.0.0.1:9';

/** Environment variables that limit containerd to registries in these ranges. It resolves no other names. */
export function closedPullEnvironment(ranges: readonly string[]): Readonly<Record<string, string>> {
  return { HTTP_PROXY: closed, HTTPS_PROXY: closed, NO_PROXY: ['localhost', '127.0.0.0/8', ...ranges].join(',') };
}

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
}

/** For a node without the local sandbox image. */
export const defaultSandboxImage = 'registry.k8s.io/pause:3.10';

type TomlValue = string | number | boolean | readonly string[];
type TomlTable = Readonly<Record<string, TomlValue>>;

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
  const head: TomlTable = {
    version: modern ? 3 : 2,
    root: options.root,
    state: options.state,
    disabled_plugins: disabledPlugins,
  };
  const tables = [
    table([], head),
    table(['grpc'], { address: options.socket, max_recv_message_size: 16777216, max_send_message_size: 16777216 }),
    ...(modern ? modernTables(options) : classicTables(options)),
  ];
  return tables.join('\n');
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

function runcOptions(options: ContainerdConfigOptions): TomlTable {
  // The default root of runc is shared by the whole host. Nodes would remove each other's containers.
  return { SystemdCgroup: false, Root: `${options.state}/runc` };
}

function classicTables(options: ContainerdConfigOptions): readonly string[] {
  const cri = ['plugins', 'io.containerd.grpc.v1.cri'];
  const runc = [...cri, 'containerd', 'runtimes', 'runc'];
  return [
    table(cri, {
      sandbox_image: options.sandboxImage ?? defaultSandboxImage,
      ...runtimeTable(options),
      ...(isAtLeast(options.version, 1, 7) && { enable_cdi: true }),
      ...streamServer(options),
    }),
    table([...cri, 'containerd'], { snapshotter: options.snapshotter, default_runtime_name: 'runc' }),
    table(runc, { runtime_type: 'io.containerd.runc.v2' }),
    table([...runc, 'options'], runcOptions(options)),
    table([...cri, 'cni'], { bin_dir: options.cniBin, conf_dir: options.cniConf, max_conf_num: 1 }),
    table([...cri, 'registry'], { config_path: options.registryConfig }),
  ];
}

function modernTables(options: ContainerdConfigOptions): readonly string[] {
  const images = ['plugins', 'io.containerd.cri.v1.images'];
  const runtime = ['plugins', 'io.containerd.cri.v1.runtime'];
  const runc = [...runtime, 'containerd', 'runtimes', 'runc'];
  const binaries = isAtLeast(options.version, 2, 1) ? { bin_dirs: [options.cniBin] } : { bin_dir: options.cniBin };
  return [
    table(images, { snapshotter: options.snapshotter }),
    table([...images, 'pinned_images'], { sandbox: options.sandboxImage ?? defaultSandboxImage }),
    table([...images, 'registry'], { config_path: options.registryConfig }),
    table(runtime, runtimeTable(options)),
    table([...runtime, 'containerd'], { default_runtime_name: 'runc' }),
    table(runc, { runtime_type: 'io.containerd.runc.v2', snapshotter: options.snapshotter }),
    table([...runc, 'options'], runcOptions(options)),
    table([...runtime, 'cni'], { ...binaries, conf_dir: options.cniConf, max_conf_num: 1 }),
    table(['plugins', 'io.containerd.grpc.v1.cri'], streamServer(options)),
    // A machine has one socket for NRI, and each containerd that starts takes it from the others.
    table(['plugins', 'io.containerd.nri.v1.nri'], { disable: true }),
  ];
}

function table(path: readonly string[], values: TomlTable): string {
  const name = path.map((part) => (/^[\w-]+$/.test(part) ? part : JSON.stringify(part))).join('.');
  // Strings, numbers, booleans and flat arrays are the same in JSON and TOML.
  const lines = Object.entries(values).map(([key, value]) => `${key} = ${JSON.stringify(value)}`);
  return `${path.length > 0 ? `[${name}]\n` : ''}${lines.join('\n')}\n`;
}

/** No server listens on the discard port, so connections fail at once. */
const closed = 'http://127.0.0.1:9';

/** Environment variables that limit containerd to registries in these ranges. It resolves no other names. */
export function closedPullEnvironment(ranges: readonly string[]): Readonly<Record<string, string>> {
  return { HTTP_PROXY: closed, HTTPS_PROXY: closed, NO_PROXY: ['localhost', '127.0.0.0/8', ...ranges].join(',') };
}

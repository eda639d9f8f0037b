import { parse } from 'smol-toml';
import { expect, test } from 'vitest';
import { containerdConfig } from './containerd-config.ts';
import { findRuntimeHandlers } from './runtime-handlers.ts';

const options = {
  root: '/home/n1/containerd',
  state: '/run/t/n1/containerd',
  socket: '/run/t/n1/containerd.sock',
  cniBin: '/usr/lib/cni',
  cniConf: '/home/n1/cni/net.d',
  registryConfig: '/home/n1/registries',
  restrictOomScoreAdj: true,
  snapshotter: 'overlayfs',
  streamIdleTimeoutMs: 14_400_000,
  nriSocket: '/run/t/n1/nri/nri.sock',
} as const;

test('writes version 2 for containerd 1.x', () => {
  const text = containerdConfig({ ...options, version: '1.6.20~ds1' });
  expect(text).toMatch(/^version = 2\nroot = "\/home\/n1\/containerd"\n/);
  expect(text).toContain('[grpc]\naddress = "/run/t/n1/containerd.sock"');
  expect(text).toContain('[plugins."io.containerd.grpc.v1.cri"]\nsandbox_image = "registry.k8s.io/pause:3.10"');
  expect(text).toContain('restrict_oom_score_adj = true');
  expect(text).toContain(
    '[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]\nSystemdCgroup = false',
  );
  expect(text).toContain('Root = "/run/t/n1/containerd/runc"');
  expect(text).toContain('bin_dir = "/usr/lib/cni"');
});

test('writes version 3 with the same settings for containerd 2.x', () => {
  const text = containerdConfig({ ...options, version: 'v2.1.0', restrictOomScoreAdj: false, snapshotter: 'native' });
  expect(text).toMatch(/^version = 3\n/);
  expect(text).toContain(
    '[plugins."io.containerd.cri.v1.images".pinned_images]\nsandbox = "registry.k8s.io/pause:3.10"',
  );
  expect(text).toContain('[plugins."io.containerd.cri.v1.runtime"]\nrestrict_oom_score_adj = false');
  expect(text).toContain('[plugins."io.containerd.grpc.v1.cri"]\nstream_server_address = "127.0.0.1"');
  expect(text).toContain('stream_idle_timeout = "14400000ms"');
  expect(text).toContain('snapshotter = "native"');
  expect(text).toContain(
    '[plugins."io.containerd.nri.v1.nri"]\ndisable = false\nsocket_path = "/run/t/n1/nri/nri.sock"',
  );
});

test.each([
  ['1.7.24', 'bin_dir = "/usr/lib/cni"'],
  ['2.0.9', 'bin_dir = "/usr/lib/cni"'],
  ['2.1.0', 'bin_dirs = [ "/usr/lib/cni" ]'],
  ['2.1.9+unknown', 'bin_dirs = [ "/usr/lib/cni" ]'],
  ['3.0.0-beta.1', 'bin_dirs = [ "/usr/lib/cni" ]'],
])('containerd %s gets its own option for the CNI directory', (version, line) => {
  const lines = containerdConfig({ ...options, version }).split('\n');
  expect(lines.filter((each) => each.startsWith('bin_dir'))).toEqual([line]);
});

test('escapes quotes in paths', () => {
  expect(containerdConfig({ ...options, version: '1.6', root: '/a "b"\\c' })).toContain('root = "/a \\"b\\"\\\\c"');
});

test.each(['1.7.24', '2.1.0'])('containerd %s labels containers only if it is told to', (version) => {
  expect(containerdConfig({ ...options, version, selinux: true })).toContain('enable_selinux = true');
  expect(containerdConfig({ ...options, version, selinux: false })).not.toContain('selinux');
});

const classic = 'plugins."io.containerd.grpc.v1.cri"';
const modern = 'plugins."io.containerd.cri.v1.runtime"';
const added = (version: string, ...texts: readonly string[]): string => {
  const additions = texts.map((text, at) => ({
    file: `${at}.toml`,
    settings: parse(text, { integersAsBigInt: true }),
  }));
  return containerdConfig({ ...options, version, additions });
};

test.each([
  ['1.7.24', classic],
  ['2.1.0', modern],
])('containerd %s gets the runtimes of the machine', async (version, plugin) => {
  const has = ['nvidia-container-runtime', 'containerd-shim-runsc-v1'];
  const handlers = await findRuntimeHandlers(async (name) => (has.includes(name) ? `/bin/${name}` : undefined));
  const text = containerdConfig({ ...options, version, handlers });
  expect(text).toContain(`[${plugin}.containerd.runtimes.runsc]\nruntime_type = "io.containerd.runsc.v1"`);
  expect(text).toContain('Root = "/run/t/n1/containerd/nvidia"\nBinaryName = "/bin/nvidia-container-runtime"');
  expect(text).not.toContain('crun');
});

test('additions change single keys, and the later file wins', () => {
  const runc = `[${classic}.containerd.runtimes.runc.options]\n`;
  const text = added('1.6.20', `version = 3\n${runc}A = 1\nB = 1.0\nC = "first"`, `${runc}C = "second"`);
  expect(text).toContain(
    `${runc}SystemdCgroup = false\nRoot = "/run/t/n1/containerd/runc"\nA = 1\nB = 1.0\nC = "second"`,
  );
  expect(text).toMatch(/^version = 2\n.*bin_dir/s);
});

test.each([
  ['1.7.24', 'grpc.address = "/x"', 'the node sets grpc.address itself'],
  ['1.7.24', 'imports = ["/x"]', 'imports are not followed'],
  ['1.7.24', '[plugins.cri]', 'no full name'],
  ['1.7.24', `[${modern}]`, 'containerd 1.x has these settings in'],
  ['2.1.0', `[${classic}.containerd.runtimes.x]`, "containerd 2.x has 'containerd' in"],
  ['2.1.0', `[${modern}.containerd.runtimes.x.options]\nSystemdCgroup = true`, 'Remove SystemdCgroup'],
])('containerd %s refuses %s', (version, text, message) => {
  expect(() => added(version, text)).toThrow(new RegExp(`^add 0.toml .*${message}`));
});

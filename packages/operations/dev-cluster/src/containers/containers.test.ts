import type { Service } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import type { ClusterSpec } from '../cluster-spec.ts';
import { bindArgs, nodeContainer } from './container-plan.ts';
import { type EngineInfo, isLocalAddress, judgeEngine } from './find-engine.ts';
import { planLocalhost } from './plan-localhost.ts';
import { hidesNodeFiles, probeObstacles } from './probe-engine.ts';
import { nodeJsImage } from './recipes.ts';

const docker = { OSType: 'linux', Architecture: 'aarch64', CgroupVersion: '1' };
const podman = { os: 'linux', arch: 'amd64', cgroupVersion: 'v2', security: { rootless: true } };

it.each<[EngineInfo, RegExp]>([
  [docker, /^arm64$/],
  [{ host: podman }, /^x64$/],
  [{ ...docker, OSType: 'windows' }, /Linux containers/],
  [{ ...docker, Architecture: 'armv7l' }, /processor is armv7l/],
  [{ ...docker, SecurityOptions: ['name=rootless'] }, /needs cgroup v2/],
  [{ host: { ...podman, cgroupVersion: 'v1' } }, /needs cgroup v2/],
  [{ host: { ...podman, idMappings: { uidmap: [{}] } } }, /subordinate ids/],
])('judges the engine %j', (info, expected) => {
  const { arch, obstacle = arch } = judgeEngine(info);
  expect(obstacle).toMatch(expected);
});

it('tells the engines of this machine from others', () => {
  const local = [
    '',
    'unix:///Users/ada/.colima/docker.sock',
    'ssh://core@127.0.0.1:50123/run/p.sock',
    'tcp://localhost',
  ];
  const others = ['ssh://ada@shop.example', 'tcp://localhost.example:2376', 'ssh://localhost@shop.example'];
  expect([...local, ...others].filter(isLocalAddress)).toEqual(local);
});

it.each([
  ['cpu memory nf_tables br_netfilter', 5000, /^$/],
  ['cpuset memory nf_tables br_netfilter', 0, /controllers: cpu\. .*Delegate=yes/],
  ['cpu memory nf_tables', 0, /modprobe -a br_netfilter$/],
  ['cpu memory nf_tables br_netfilter unseen=1', 0, /^it sees other files in \/b\./],
  ['cpu memory nf_tables br_netfilter', 90_000, /90 s behind/],
])('judges a container that prints "%s", %i ms late', (printed, lagMs, expected) => {
  expect(probeObstacles(printed.split(' '), ['/a', '/b'], lagMs).join()).toMatch(expected);
});

it('mounts any directory that hides nothing of a node', () => {
  expect(['/', '/var', '/etc', '/var/www', '/us', '/home'].filter(hidesNodeFiles)).toEqual(['/', '/var', '/etc']);
  expect(bindArgs('/a,"b')[1]).toBe('type=bind,"source=/a,""b","target=/a,""b"');
});

it('gives nodes its own Node.js only if they can run it', () => {
  const own = { platform: 'linux', arch: 'arm64', version: '26.1.0', isBundled: true };
  expect(nodeJsImage(own, 'arm64')).toBeUndefined();
  for (const other of [{ platform: 'darwin' }, { arch: 'x64' }, { isBundled: false }])
    expect(nodeJsImage({ ...own, ...other }, 'arm64')).toMatch(/node:26\.1\.0-slim$/);
});

const service = (name: string, year: number, ips: string[], ...ports: object[]) =>
  ({
    metadata: { namespace: 'a', name, creationTimestamp: `${year}-01-01T00:00:00Z` },
    spec: { type: 'LoadBalancer', ports },
    status: { loadBalancer: { ingress: ips.map((ip) => ({ ip })) } },
  }) as unknown as Service;

it('gives each port of localhost to the oldest Service, and says why others get none', () => {
  const services = [
    service('new', 2002, ['10.0.0.2'], { port: 80 }, { port: 6444 }, { port: 53, protocol: 'UDP' }, { port: 53 }),
    service('old', 2001, ['10.0.0.1'], { port: 80, nodePort: 30_001 }),
    service('pending', 2003, [], { port: 81, nodePort: 30_002 }),
  ];
  expect(
    planLocalhost(services, [6444]).map(({ port, host, problem }) => problem ?? `${host ?? 'node'}:${port}`),
  ).toEqual([
    ...['10.0.0.1:80', 'node:30001', 'a/old has port 80', 'the cluster has port 6444', 'UDP is not forwarded'],
    ...['10.0.0.2:53', 'node:30002'],
  ]);
});

it('keeps the address of a load balancer while that has it', () => {
  const before = [{ service: 'a/web', servicePort: 80, port: 80, host: '10.0.0.3' }];
  const hostOf = (ips: string[]) => planLocalhost([service('web', 2001, ips, { port: 80 })], [], before)[0]?.host;
  expect([hostOf(['10.0.0.2', '10.0.0.3']), hostOf(['10.0.0.2'])]).toEqual(['10.0.0.3', '10.0.0.2']);
});

it('plans another container for a node when egress changes', () => {
  const spec = { name: 'a', driver: 'docker', engine: { program: 'docker', id: '1' } } as ClusterSpec;
  const node = { name: 'node-1', address: '10.0.0.2', kubeletPort: 10_250 };
  expect(nodeContainer({ ...spec, egress: 'on' }, node)).not.toEqual(nodeContainer({ ...spec, egress: 'off' }, node));
});

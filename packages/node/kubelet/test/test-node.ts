import { createInformerFactory } from '@trireme/client';
import { createFakeApi, type FakeApi } from '@trireme/client/testing';
import { type RuntimeFeatures, silentLogger } from '@trireme/ports';
import { events, pods } from '@trireme/schema/resources';
import type { Container, Event, Pod, PodSpec } from '@trireme/schema/types/core/v1';
import { createSimulatedRuntime, type SimulatedRuntime } from '@trireme/simulated-runtime';
import { createSeededRandom, createVirtualTime, type VirtualTime } from '@trireme/testkit';
import { createVolumeKeeper, createVolumeRecords, type VolumeSource } from '../src/host/index.ts';
import { createKubelet, type NodeAgent } from '../src/host/kubelet.ts';
import type { KubeletOptions, NodePorts } from '../src/host/kubelet-options.ts';
import { createAnsweringProber } from '../src/host/testing/answering-prober.ts';
import { createMemoryNodeFiles, type MemoryNodeFiles } from '../src/host/testing/memory-node-files.ts';
import { withProcFiles } from '../src/host/testing/proc-files.ts';
import { createSimulatedDrivers, type SimulatedDrivers } from '../src/host/testing/simulated-drivers.ts';
import type { NodeFacts } from '../src/node/node-status.ts';
import { createFakePrograms, type FakePrograms } from './fake-programs.ts';

/** A kubelet on a simulated node, with a fake API. */
export interface TestNode extends Pick<NodePorts, 'volumeKeeper'> {
  readonly time: VirtualTime;
  readonly api: FakeApi;
  readonly runtime: SimulatedRuntime;
  readonly files: MemoryNodeFiles;
  readonly drivers: SimulatedDrivers;
  readonly programs: FakePrograms;
  readonly kubelet: NodeAgent;
  /** Creates a second kubelet on the same node, as after a restart. */
  restarted(changes?: Partial<KubeletOptions>): NodeAgent;
  /** Creates a pod bound to the node. */
  run(name: string, spec: Partial<PodSpec> & { readonly containers?: readonly Container[] }): Promise<Pod>;
  pod(name: string): Pod | undefined;
  /** Advances the time until the condition holds for the pod. */
  until(name: string, condition: (pod: Pod) => boolean, limitMs: number, what: string): Promise<Pod>;
  events(): readonly string[];
}

export const testFacts: NodeFacts = {
  cpus: 4,
  memoryBytes: 8 * 2 ** 30,
  ephemeralStorageBytes: 100 * 2 ** 30,
  maxPods: 110,
  info: {
    architecture: 'amd64',
    bootID: 'boot',
    kernelVersion: '6.18',
    machineID: 'machine',
    operatingSystem: 'linux',
    osImage: 'Debian GNU/Linux 12 (bookworm)',
    systemUUID: 'system',
  },
  internalIps: ['192.0.2.10'],
};

export const container = (name = 'app', more: Partial<Container> = {}): Container => ({
  name,
  image: 'example/app:1',
  imagePullPolicy: 'IfNotPresent',
  ...more,
});

/** `features`: the features of the runtime. Default: it does not report any. */
export async function createTestNode(
  features?: () => Promise<RuntimeFeatures>,
  {
    copies,
    restoreVolume,
    createPodKey,
    devicePlugins,
    claimDrivers,
    builtInStorage,
    wasPaused,
    ...options
  }: Partial<KubeletOptions> &
    Pick<
      NodePorts,
      'restoreVolume' | 'createPodKey' | 'devicePlugins' | 'claimDrivers' | 'builtInStorage' | 'wasPaused'
    > & {
      /** With this, the node keeps the identities of its volumes. */
      readonly copies?: VolumeSource;
    } = {},
  change: (runtime: SimulatedRuntime, api: FakeApi, time: VirtualTime) => void = () => undefined,
): Promise<TestNode> {
  const time = createVirtualTime();
  const random = createSeededRandom(7);
  const api = createFakeApi({ time, random: random.fork() });
  const written = createMemoryNodeFiles();
  const runtime = createSimulatedRuntime({
    time,
    random: random.fork(),
    options: { logs: written, images: { 'example/app:1': {} } },
  });
  if (features) Object.assign(runtime, { features });
  const machine = { totalMemoryBytes: testFacts.memoryBytes, usage: runtime.machineStats };
  const files = withProcFiles(written, machine);
  const drivers = createSimulatedDrivers(written, '/var/lib/kubelet/plugins_registry');
  change(runtime, api, time);
  const deps = {
    client: api,
    runtime,
    files,
    prober: createAnsweringProber(runtime.answer),
    storage: drivers,
    programs: createFakePrograms(written),
    watchdog: runtime.watchdog,
    restoreVolume,
    createPodKey,
    devicePlugins,
    claimDrivers,
    builtInStorage,
    wasPaused,
    time,
    random,
    logger: silentLogger,
  };
  let volumeKeeper: NodePorts['volumeKeeper'];
  const make = (changes: Partial<KubeletOptions> = {}): NodeAgent => {
    const informers = createInformerFactory({ client: api, time, random, logger: silentLogger }, { freeze: true });
    const own = { nodeName: 'node1', facts: testFacts, clusterDns: ['10.96.0.10'], ...options, ...changes };
    const places = {
      directory: own.volumesDirectory ?? '/var/lib/kubelet/persistent-volumes',
      podsDirectory: '/var/lib/kubelet/pods',
    };
    volumeKeeper = copies && createVolumeKeeper({ ...deps, records: createVolumeRecords(api, time), copies }, places);
    return createKubelet({ ...deps, volumeKeeper }, informers, own);
  };
  const kubelet = make();
  const pod = (name: string): Pod | undefined => api.store.get(pods, `default/${name}`) as Pod | undefined;
  const node: TestNode = {
    time,
    api,
    runtime,
    files,
    drivers,
    programs: deps.programs,
    kubelet,
    restarted: make,
    volumeKeeper,
    run: (name, spec) =>
      api.resource(pods).create({
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name, namespace: 'default', labels: { app: name } },
        spec: { nodeName: 'node1', containers: [container()], ...spec },
      }),
    pod,
    async until(name, condition, limitMs, what) {
      const holds = (): boolean => {
        const found = pod(name);
        return found !== undefined && condition(found);
      };
      await time.advanceUntil(holds, limitMs, what);
      return pod(name) as Pod;
    },
    events: () => api.store.list(events).map((event) => `${(event as Event).reason}: ${(event as Event).message}`),
  };
  await time.settle();
  const starting = kubelet.start();
  await time.advance(500);
  await starting;
  return node;
}

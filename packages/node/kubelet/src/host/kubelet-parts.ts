import { createMetrics } from '@trireme/base/metrics';
import { createEventRecorder, type InformerFactory } from '@trireme/client';
import { pods, services } from '@trireme/schema/resources';
import { recordsDirectory } from '../pod-paths.ts';
import { createContainerNotes } from '../records/container-notes.ts';
import { createClaimDriverRegistry } from './devices/claim-driver-registry.ts';
import { createDeviceAssignments } from './devices/device-assignments.ts';
import { createDeviceSupply } from './devices/device-supply.ts';
import { createPreparedClaims } from './devices/prepared-claims.ts';
import { registerKubeletMetrics } from './kubelet-metrics.ts';
import { isolationPolicy, type KubeletOptions, type NodePorts, nodeSettings, podSettings } from './kubelet-options.ts';
import { createCgroupKeeper } from './node/cgroup-keeper.ts';
import { createLocalNode } from './node/local-node.ts';
import { createPodFencing } from './node/pod-fencing.ts';
import { createPodIsolation } from './node/pod-isolation.ts';
import { createPressureGauge } from './node/pressure-gauge.ts';
import { createObjectReader } from './object-reader.ts';
import { createPodAllocations } from './pods/pod-allocations.ts';
import { createPodManager } from './pods/pod-manager.ts';
import { createPodWorker, type PodWorkerDeps } from './pods/pod-worker.ts';
import { createStatusWriter } from './pods/status-writer.ts';
import { createProbeMetrics } from './probes/probe-metrics.ts';
import { createKeptLogs } from './records/kept-logs.ts';
import { createImagePuller } from './runtime/image-puller.ts';
import { withLocalImages } from './runtime/local-images.ts';
import { measuredRuntime } from './runtime/measured-runtime.ts';
import { createPullRecords } from './runtime/pull-records.ts';
import { runtimeFeatures } from './runtime/runtime-features.ts';
import { createRuntimeView } from './runtime/runtime-view.ts';
import { withSimulatedMounts } from './simulated-node-hooks.ts';
import { createNodePods } from './static-pods/node-pods.ts';
import { createStaticPodFiles } from './static-pods/static-pod-files.ts';
import { createUsageMeter } from './stats/usage-meter.ts';
import { createVolumeMeter } from './stats/volume-meter.ts';
import { createCertificateSource } from './volumes/certificate-source.ts';
import { createClaimGrowth } from './volumes/claim-growth.ts';
import { createClaimLimits } from './volumes/claim-limits.ts';
import { createNodeStorage } from './volumes/csi/node-storage.ts';
import { createTokenSource } from './volumes/token-source.ts';
import { createVolumeGauge } from './volumes/volume-gauge.ts';
import { createVolumeManager } from './volumes/volume-manager.ts';
import { createVolumePlugins } from './volumes/volume-plugins.ts';

// The parts of a kubelet, in three groups. Each group uses only the groups before it.
export type NodeParts = ReturnType<typeof createNodeParts>;
export type VolumeParts = ReturnType<typeof createVolumeParts>;
export type PodParts = ReturnType<typeof createPodParts>;

/** The node's view of the API, of the container runtime and of itself. */
export function createNodeParts(
  ports: NodePorts,
  informers: InformerFactory,
  options: KubeletOptions,
  onFenceChange: () => void,
) {
  const { client, files, time, random, logger, watchdog } = ports;
  const { nodeName, facts, statusReportMs = 300_000, leaseDurationSeconds = 40 } = options;
  const settings = podSettings(options);
  const registry = ports.metrics ?? createMetrics();
  const runtime = measuredRuntime(ports.runtime, registry, time);
  const recorder = createEventRecorder(
    { client, time, random, logger },
    { component: 'kubelet', host: nodeName, writers: 4 },
  );
  const apiPods = informers.informer(pods, { fieldSelector: `spec.nodeName=${nodeName}` });
  const apiServices = informers.informer(services);
  const objects = createObjectReader(client, time);
  const view = createRuntimeView(runtime, files, settings);
  const { rootDirectory } = settings;
  const gauge = createPressureGauge({ files, runtime, time }, { rootDirectory, facts, policy: options.eviction });
  const boundPods = () => (apiPods.resourceVersion > 0 ? apiPods.lister.list() : undefined);
  const exclusiveMounts = ports.builtInStorage?.exclusiveMounts;
  const fencing =
    watchdog &&
    createPodFencing({ client, time, logger, watchdog, nodeName, boundPods, exclusiveMounts, onChange: onFenceChange });
  const supply = createDeviceSupply({ devicePlugins: ports.devicePlugins, files, time, logger }, settings);
  const claimDrivers = createClaimDriverRegistry({ claimDrivers: ports.claimDrivers, client, time, logger }, nodeName);
  const node = createLocalNode(
    { client, runtime, gauge, time, random, logger, recorder, fencing, supply, diskAge: ports.volumeKeeper?.age },
    { settings: nodeSettings(options), statusReportMs, leaseDurationSeconds },
  );
  const metrics = registerKubeletMetrics(registry, nodeSettings(options), view);
  const usage = createUsageMeter({ runtime, view, files, time }, rootDirectory);
  const keptLogs = createKeptLogs(
    { files, time, logger, isDiskShort: () => gauge.pressure.includes('DiskPressure') },
    `${recordsDirectory(settings)}/logs`,
    options.logsMaxBytes,
  );
  return {
    keptLogs,
    notes: createContainerNotes(),
    settings,
    registry,
    metrics,
    runtime,
    recorder,
    apiPods,
    apiServices,
    objects,
    view,
    gauge,
    fencing,
    node,
    supply,
    claimDrivers,
    usage,
  };
}

export function createVolumeParts(ports: NodePorts, nodeParts: NodeParts) {
  const { client, files, programs, time, logger } = ports;
  const { settings: paths, registry, runtime, recorder, objects, node } = nodeParts;
  const currentNode = node.current;
  const features = () => runtimeFeatures(runtime);
  const tokens = createTokenSource(client, time);
  const storage = createNodeStorage(
    {
      client,
      storage: ports.storage,
      builtIn: ports.builtInStorage,
      otherPlugins: new Map([
        ['DevicePlugin', nodeParts.supply.handler],
        ['DRAPlugin', nodeParts.claimDrivers.handler],
      ]),
      objects,
      tokens,
      files,
      currentNode,
      time,
      logger,
    },
    node.name,
    paths,
  );
  const drivers = storage.volumes;
  const growth = createClaimGrowth({ client, drivers, time, recorder });
  const limits = createClaimLimits({ client, files, objects, programs, time, logger }, node.name);
  const plugins = createVolumePlugins({
    files,
    programs,
    time,
    paths,
    objects,
    tokens,
    certificates: createCertificateSource({ client, time, recorder, currentNode, createPodKey: ports.createPodKey }),
    drivers,
    growth,
    limits,
    features,
    currentNode,
    recorder,
    keeper: ports.volumeKeeper,
    restoreVolume: ports.restoreVolume,
  });
  return {
    storage,
    limits,
    volumes: withSimulatedMounts(createVolumeManager(files, paths, plugins), ports.imitation),
    volumeGauge: createVolumeGauge({ files, drivers }, paths, registry),
    volumeUsage: createVolumeMeter(files, time, paths),
  };
}

/** The workers of the pods, and the parts that they share. */
export function createPodParts(
  ports: NodePorts,
  options: KubeletOptions,
  nodeParts: NodeParts,
  { volumes }: VolumeParts,
) {
  const { client, files, prober, time, logger } = ports;
  const { settings, metrics, runtime, recorder, apiPods, apiServices, objects, view, gauge, fencing, node } = nodeParts;
  const readStaticPods = createStaticPodFiles(
    { files: ports.staticPodFiles ?? files, logger },
    { directory: options.staticPodPath, nodeName: node.name },
  );
  const nodePods = createNodePods(apiPods, readStaticPods);
  const allocations = createPodAllocations(time);
  const allocatedPods = () => nodePods.list().map(allocations.allocated);
  const pullRecords = createPullRecords({ runtime, files }, settings.rootDirectory);
  const cgroups = createCgroupKeeper({ files, logger, pods: allocatedPods }, settings, options.facts);
  const statuses = createStatusWriter({ client, lister: apiPods.lister, time, logger });
  const probeMetrics = createProbeMetrics();
  const { supply, claimDrivers } = nodeParts;
  const features = () => runtimeFeatures(runtime);
  const holdsDevices = (uid: string): boolean => manager.holdsDevices(uid);
  const claims = createPreparedClaims(
    { drivers: ports.claimDrivers && claimDrivers, client, files, time, logger },
    settings,
    options.facts.info.bootID,
  );
  const devices = createDeviceAssignments(
    { supply, claims, holdsDevices, features, files, time, logger },
    settings,
    options.facts.info.bootID,
  );
  const workerDeps: PodWorkerDeps = {
    devices,
    claims,
    client,
    runtime,
    files,
    prober,
    wasPaused: ports.wasPaused,
    time,
    logger,
    recorder,
    settings,
    metrics,
    objects,
    view,
    node,
    fencing,
    volumes,
    allocations,
    cgroups,
    statuses,
    probeMetrics,
    keptLogs: nodeParts.keptLogs,
    // Simulated nodes give no evidence.
    notes: files.cgroupLimitHits && nodeParts.notes,
    simulatedNode: ports.imitation,
    services: apiServices.lister,
    images: withLocalImages(
      createImagePuller(runtime, time, pullRecords),
      { runtime, time },
      options.localImages ?? {},
    ),
    readNodeDns: ports.readNodeDns,
    isolation: createPodIsolation({ objects, files, paths: settings, features }),
  };
  const manager = createPodManager(
    {
      nodePods,
      allocations,
      devices,
      supply,
      view,
      node,
      gauge,
      recorder,
      logger,
      isolationPolicy: isolationPolicy(options, runtime),
      isSettled: ports.imitation?.isSettled,
    },
    (worker) => createPodWorker(workerDeps, worker),
  );
  claimDrivers.subscribe(() => {
    // The status of a pod shows the health of its devices.
    for (const worker of manager.list()) if (claims.holds(worker.uid)) worker.wake();
  });
  return { pods: manager, devices, claims, nodePods, allocatedPods, pullRecords, cgroups, statuses, probeMetrics };
}

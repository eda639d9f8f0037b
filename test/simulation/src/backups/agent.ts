import { createVolumeBackups, type VolumeBackups } from '@trireme/agent/volume-backups';
import { fromUtf8, messageOf, minuteMs, utf8 } from '@trireme/base';
import { createMetrics } from '@trireme/base/metrics';
import type { ApiClient } from '@trireme/client';
import { persistentVolumesDirectory, podsDirectory } from '@trireme/kubelet';
import { createVolumeKeeper, createVolumeRecords, preparePath, type VolumeKeeper } from '@trireme/kubelet/host';
import { type VolumeCommand, volumeCommandPath } from '@trireme/membership';
import { type HttpRequest, type HttpResponse, readBody, sleep } from '@trireme/ports';
import { sizeEnforcedCondition } from '@trireme/rules/volumes';
import { persistentvolumeclaims, persistentvolumes, pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { type Agent, type Cluster, claimName, clientOf, connect, type RunningPod } from './cluster.ts';
import { copyPortsOf } from './copy-ports.ts';
import type { Process } from './machine.ts';
import { jsonAnswer } from './object-api.ts';
import { acceptFiles, checkPodStart, dataFiles, volumePathOf } from './volume-truth.ts';

const recorder = { event: () => undefined, flush: async () => undefined };

interface Parts {
  readonly cluster: Cluster;
  readonly process: Process;
  readonly client: ApiClient;
  readonly backups: VolumeBackups;
  readonly keeper: VolumeKeeper;
}

/** The product's identities and copies of volumes, composed as in `runAgent`, under a kubelet that only starts and stops pods. */
export function startAgent(cluster: Cluster, process: Process): Agent {
  const { machine, time, random, logger, signal } = process;
  const { files, kubeletRoot: rootDirectory } = machine.disk;
  const [client, metrics] = [clientOf(cluster, process), createMetrics()];
  const places = {
    directory: persistentVolumesDirectory({ rootDirectory }),
    podsDirectory: podsDirectory({ rootDirectory }),
  };
  const keeperDeps = { time, random, logger, files, records: createVolumeRecords(client, time) };
  const backups = createVolumeBackups(
    {
      ...{ time, random, logger, client, metrics },
      transport: connect(cluster, process),
      copyPorts: copyPortsOf(cluster.world, process),
      keeperOf: (copies) => createVolumeKeeper({ ...keeperDeps, copies }, places),
    },
    { root: rootDirectory, nodeName: machine.name, volumesDirectory: places.directory },
    signal,
  );
  const parts = { cluster, process, client, backups, keeper: backups.keeper as VolumeKeeper };
  void backups.keep();
  void keepPods(parts);
  const answerOrRefuse = (request: HttpRequest): Promise<HttpResponse> =>
    perform(parts, request).then(
      (answer) => jsonAnswer(200, answer ?? {}),
      (error: unknown) => ({ status: 409, headers: {}, body: utf8(messageOf(error)) }),
    );
  return {
    process,
    answer: async (request) =>
      request.path === '/metrics' ? { status: 200, headers: {}, body: utf8(metrics.text()) } : answerOrRefuse(request),
  };
}

async function perform({ cluster, process, backups, keeper }: Parts, { path, body }: HttpRequest): Promise<unknown> {
  const { machine } = process;
  if (path === volumeCommandPath)
    return backups.perform(JSON.parse(fromUtf8((await readBody(body, 4096)) ?? utf8(''))) as VolumeCommand);
  const [, route, name = '', query] = path.split(/[/?]/);
  if (route === 'removeVolume') {
    for (const pod of cluster.pods) if (pod.volume === name) pod.process.end();
    for (const suffix of ['', '.identity']) await machine.disk.files.remove(volumePathOf(machine, name) + suffix);
    return undefined;
  }
  acceptFiles(cluster.volumes, machine, name);
  return keeper.accept(name, { isEmpty: query === 'empty=true' });
}

async function keepPods(parts: Parts): Promise<void> {
  const { cluster, process, keeper } = parts;
  for (let [turn, seen] = [0, -1]; ; turn++) {
    if (turn % 8 === 0) await keeper.checkAll().catch(() => undefined);
    const { changes } = cluster;
    if (changes !== seen && (await syncPods(parts).catch(() => false))) seen = changes;
    await sleep(process.time, minuteMs);
  }
}

/** False if a pod still waits. */
async function syncPods(parts: Parts): Promise<boolean> {
  const { cluster, process, client } = parts;
  const { items } = await client.resource(pods).list({ fieldSelector: `spec.nodeName=${process.machine.name}` });
  const running = [...cluster.pods].filter((pod) => pod.process.machine === process.machine);
  for (const pod of running) if (!items.some(({ metadata }) => metadata.uid === pod.uid)) pod.process.end();
  let isDone = true;
  for (const pod of items.filter(({ metadata }) => !running.some(({ uid }) => uid === metadata.uid)))
    await startPod(parts, pod).catch((error: unknown) => {
      process.logger.log('info', 'a pod waits', { namespace: pod.metadata.namespace, cause: messageOf(error) });
      isDone = false;
    });
  return isDone;
}

async function startPod({ cluster, process, client, keeper }: Parts, pod: Pod): Promise<void> {
  const { world, volumes } = cluster;
  const { machine } = process;
  const { files, kubeletRoot: rootDirectory } = machine.disk;
  const { namespace = '', uid = '' } = pod.metadata;
  const target = { namespace, name: claimName };
  const claim = await client.resource(persistentvolumeclaims).get(target);
  const name = claim.spec.volumeName ?? 'unbound';
  const volume = await client.resource(persistentvolumes).get({ name });
  const deps = { files, keeper, paths: { rootDirectory, logDirectory: '' }, recorder };
  const path = await preparePath(deps, volume, { claim, pod });
  checkPodStart(world, volumes, machine, name, path);
  world.note('pod starts', `${namespace} on ${machine.name}, ${path}`);
  const mount = `${podsDirectory({ rootDirectory })}/${uid}/volumes/kubernetes.io~local-volume/${name}`;
  const running: RunningPod = { uid, namespace, volume: name, process: machine.start('pod') };
  cluster.pods.add(running);
  files.addMount(mount);
  running.process.onEnd(() => {
    cluster.pods.delete(running);
    void files.unmount(mount);
  });
  void keepWriting(cluster, running, path);
  await keeper.followOpened();
  const conditions = [{ type: sizeEnforcedCondition, status: 'False' }];
  await client.resource(persistentvolumeclaims).patch(target, { type: 'merge', body: { status: { conditions } } });
}

async function keepWriting(
  { volumes, servers }: Cluster,
  { process, volume }: RunningPod,
  path: string,
): Promise<void> {
  const knownAt = Math.max(0, ...[...servers.values()].map(({ store }) => store.status().revision));
  const { time, random, machine } = process;
  for (;;) {
    const data = volumes.get(volume) ?? { writes: [], knownAt };
    volumes.set(volume, data);
    data.usedAt ??= knownAt;
    data.writes.push(time.now());
    for (const file of dataFiles) void machine.disk.files.writeFile(`${path}/${file}`, utf8(String(time.now())));
    await sleep(time, (2 + 6 * random.float()) * minuteMs);
  }
}

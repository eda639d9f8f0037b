import { hideSecrets, messageOf, normalPath, rawBytes, rawText, utf8 } from '@trireme/base';
import type { Lister } from '@trireme/client';
import type { ContainerConfig, DeviceAccess, ImageInfo, Logger, NodeFiles, RuntimeMount } from '@trireme/ports';
import { secretValues } from '@trireme/rules/pods';
import type { Container, FileKeySelector, Pod, Secret, Service, VolumeMount } from '@trireme/schema/types/core/v1';
import { type Environment, environmentSourceNames, resolveEnvironment } from '../../container/environment.ts';
import { nonRootProblem } from '../../container/security-context.ts';
import { serviceEnvironment } from '../../container/service-environment.ts';
import { describePod, podUid } from '../../identity.ts';
import {
  containerLogName,
  hostsFilePath,
  podLogDirectory,
  subPathDirectory,
  terminationMessagePath,
  volumeDirectory,
} from '../../pod-paths.ts';
import { hostsFile } from '../../sandbox/pod-network-files.ts';
import type { PodSettings, SandboxIsolation } from '../../sandbox/sandbox-config.ts';
import type { Reason } from '../../sync/memory.ts';
import type { StartContainer } from '../../sync/pod-action.ts';
import type { DeviceAssignments } from '../devices/device-assignments.ts';
import { downwardFacts, type LocalNode } from '../node/local-node.ts';
import type { PodIsolation } from '../node/pod-isolation.ts';
import type { ObjectReader } from '../object-reader.ts';
import { mayRelabel } from '../volumes/selinux-labels.ts';
import { resolveSubPath } from '../volumes/sub-path.ts';
import type { VolumeManager } from '../volumes/volume-manager.ts';

export interface PrepareDeps {
  readonly settings: PodSettings;
  readonly node: LocalNode;
  readonly objects: ObjectReader;
  readonly services: Pick<Lister<Service>, 'list'>;
  readonly volumes: VolumeManager;
  readonly devices: Pick<DeviceAssignments, 'prepare' | 'healthOf'>;
  readonly isolation: PodIsolation;
  readonly files: NodeFiles;
  readonly logger: Logger;
}

/** A step of a start that failed: the reason for the container's status, and the message for its event. */
export type StartFailure = Reason;

/** The parts of a container's configuration that depend on the API and the files of the node. */
export interface PreparedContainer {
  readonly variables: ReadonlyMap<string, string>;
  /** The values of the Secrets of the variables. Errors must not quote them. */
  readonly hidden: readonly string[];
  readonly mounts: readonly RuntimeMount[];
  readonly devices: ContainerConfig['devices'];
  readonly deviceAccess: DeviceAccess | undefined;
  readonly messagePath: string;
  readonly isolation: SandboxIsolation;
}

/** ConfigMaps and Secrets may be this old: pods that start together share one read. */
const objectMaxAgeMs = 1000;
const maxHostsBytes = 1 << 20;
const maxEnvFileBytes = 1 << 20;

/** Resolves the environment, mounts volume parts, and writes the files that the kubelet provides to the container. */
export async function prepareContainer(
  deps: PrepareDeps,
  pod: Pod,
  action: StartContainer,
  container: Container,
  image: ImageInfo,
): Promise<PreparedContainer | StartFailure> {
  const hidden: string[] = [];
  const refuse = (message: string): StartFailure => ({ reason: 'CreateContainerConfigError', message });
  const nonRoot = nonRootProblem(pod, container, image);
  if (nonRoot !== undefined) return refuse(nonRoot);
  try {
    const names = environmentSourceNames(container).secrets;
    const secrets = await deps.objects.secrets(pod.metadata.namespace ?? '', names, objectMaxAgeMs);
    hidden.push(...[...secrets.values()].flatMap(secretValues));
    const environment = await environmentOf(deps, pod, container, action.podIps, secrets);
    if (environment.problem !== undefined) return refuse(environment.problem);
    const { variables } = environment;
    // The runtime would refuse it too, but with the value in its log and in the container's status.
    const [binary] = [...variables].find(([, value]) => value.includes('\0')) ?? [];
    if (binary !== undefined)
      return refuse(`the variable ${binary} has a NUL byte, which no process can take. Mount the value as a file`);
    const isolation = await deps.isolation.forContainer(pod);
    const own = await withRecursiveReadOnly(
      deps,
      pod,
      container,
      await deps.volumes.mountsOf(pod, container, variables),
    );
    const devices = await deps.volumes.devicesOf(pod, container);
    const hostsPath = await writeHosts(deps, pod, action.podIps);
    const messagePath = await makeContainerFiles(deps, pod, container, action.restartCount);
    const provided = [
      mountOf(hostsPath, '/etc/hosts'),
      mountOf(messagePath, normalPath(container.terminationMessagePath || '/dev/termination-log')),
    ];
    const taken = new Set(own.map(({ containerPath }) => normalPath(containerPath)));
    const all = [...own, ...provided.filter(({ containerPath }) => !taken.has(containerPath))];
    const mounts = deps.settings.seLinux ? await withLabels(deps, pod, container, all) : all;
    const deviceAccess = await deps.devices.prepare(pod, container);
    return { variables, hidden, messagePath, mounts, devices, deviceAccess, isolation };
  } catch (error) {
    const message = hideSecrets(messageOf(error), hidden);
    // The cause can name files of the node, so only the log shows it.
    if (error instanceof Error && error.cause !== undefined) {
      const details = {
        container: container.name,
        pod: describePod(pod),
        error: hideSecrets(messageOf(error.cause), hidden),
      };
      deps.logger.log('warn', message, details);
    }
    return refuse(message);
  }
}

/** `mounts`: those of the container's `volumeMounts`, and after them the files that the kubelet provides. */
function withLabels(
  { files, settings }: PrepareDeps,
  pod: Pod,
  { volumeMounts = [] }: Container,
  mounts: readonly RuntimeMount[],
) {
  return Promise.all(
    mounts.map(async (mount, index) => ({
      ...mount,
      selinuxRelabel:
        index >= volumeMounts.length || (await mayRelabel(files, settings, pod, volumeMounts[index]?.name)),
    })),
  );
}

function mountOf(hostPath: string, containerPath: string): RuntimeMount {
  return { hostPath, containerPath, readonly: false, propagation: 'private' };
}

async function environmentOf(
  deps: PrepareDeps,
  pod: Pod,
  container: Container,
  podIps: readonly string[],
  secrets: ReadonlyMap<string, Secret>,
): Promise<Environment> {
  const { objects, services, node } = deps;
  const namespace = pod.metadata.namespace ?? '';
  const configMaps = await objects.configMaps(namespace, environmentSourceNames(container).configMaps, objectMaxAgeMs);
  const serviceVariables = serviceEnvironment(services.list(), namespace, pod.spec.enableServiceLinks ?? true);
  const sources = { configMaps, secrets, serviceVariables, files: await readEnvFiles(deps, pod, container) };
  return resolveEnvironment(pod, container, sources, downwardFacts(node, podIps));
}

/** Another container can replace a file with a link to a file of the node, so each file is pinned like a subPath. */
async function readEnvFiles({ files, settings }: PrepareDeps, pod: Pod, { name, env = [] }: Container) {
  const contents = new Map<FileKeySelector, string>();
  for (const [index, { valueFrom }] of env.entries()) {
    const ref = valueFrom?.fileKeyRef;
    const volume = pod.spec.volumes?.find((each) => each.name === ref?.volumeName && each.emptyDir);
    if (!ref || !volume) continue;
    const directory = volumeDirectory(settings, podUid(pod), volume);
    const subPath = ref.path.replace(/^\/+/, '');
    const target = `${subPathDirectory(settings, podUid(pod), volume.name, name, index)}.env`;
    const path = await resolveSubPath(files, { directory, subPath, target, isWritten: true });
    const isFile = path !== undefined && (await files.stat(path))?.type === 'file';
    const content = isFile ? await files.readFile(path, maxEnvFileBytes) : undefined;
    if (content) contents.set(ref, rawText(content));
  }
  return contents;
}

/** Makes mounts read-only with all mounts below them where the container asks for that. Throws if that is required and not possible. */
async function withRecursiveReadOnly(
  { isolation }: PrepareDeps,
  pod: Pod,
  { volumeMounts = [] }: Container,
  mounts: readonly RuntimeMount[],
): Promise<readonly RuntimeMount[]> {
  const asks = (mount: VolumeMount | undefined): boolean => (mount?.recursiveReadOnly ?? 'Disabled') !== 'Disabled';
  if (!volumeMounts.some(asks)) return mounts;
  if (await isolation.hasRecursiveReadOnly(pod)) {
    return mounts.map((mount, i) =>
      asks(volumeMounts[i]) && !mount.image ? { ...mount, recursiveReadOnly: true } : mount,
    );
  }
  const required = volumeMounts.find(({ recursiveReadOnly }) => recursiveReadOnly === 'Enabled');
  if (!required) return mounts;
  throw new Error(
    `volume "${required.name}" requested recursive read-only mode, but it is not supported by the runtime`,
  );
}

/** Writes the /etc/hosts that all containers of the pod share. Returns its path on the node. */
async function writeHosts({ files, settings }: PrepareDeps, pod: Pod, podIps: readonly string[]): Promise<string> {
  const path = hostsFilePath(settings, podUid(pod));
  const nodeHosts = pod.spec.hostNetwork ? await files.readFile('/etc/hosts', maxHostsBytes) : undefined;
  const hosts = hostsFile(pod, podIps, settings.clusterDns.domain, nodeHosts ? rawText(nodeHosts) : '');
  const present = await files.readFile(path, maxHostsBytes);
  // Writing replaces the file, and running containers would keep the old one.
  if (!present || rawText(present) !== hosts) await files.writeFile(path, rawBytes(hosts), { mode: 0o644 });
  return path;
}

/** Makes the log directory and an empty file for the termination message. Returns the path of that file on the node. */
async function makeContainerFiles(
  { files, settings }: PrepareDeps,
  pod: Pod,
  { name }: Container,
  restartCount: number,
): Promise<string> {
  const messagePath = terminationMessagePath(settings, podUid(pod), name, restartCount);
  await files.makeDirectory(directoryOf(messagePath), { mode: 0o750 });
  await files.writeFile(messagePath, utf8(''), { mode: 0o666 });
  const log = `${podLogDirectory(settings, pod)}/${containerLogName(name, restartCount)}`;
  await files.makeDirectory(directoryOf(log), { mode: 0o755 });
  return messagePath;
}

function directoryOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/'));
}

import { qualifiedNameErrors } from '@trireme/api-machinery';
import { TaskGroup } from '@trireme/async';
import { equalJson, messageOf } from '@trireme/base';
import { isExtendedResource } from '@trireme/kinds';
import {
  type DevicePlugin,
  type DevicePluginOptions,
  type DevicePlugins,
  type Logger,
  type NodeFiles,
  type PluginDevice,
  type SocketService,
  sleep,
  type Time,
} from '@trireme/ports';
import type { DeviceCounts } from '../../node/node-status.ts';
import { devicePluginsDirectory, type PodPaths } from '../../pod-paths.ts';
import type { PluginHandler } from '../plugins/plugin-registry.ts';
import { createDeviceFile } from './device-file.ts';

/** The device plugins of the node, and the devices that they offer. */
export interface DeviceSupply {
  /** Reads the resources of the last kubelet. Call it before the first report of the node. */
  load(): Promise<void>;
  /** Removes the sockets of all plugins, which makes them register again, and accepts registrations. */
  serve(): Promise<void>;
  /** For plugins that register in the directory `plugins_registry`. */
  readonly handler: PluginHandler;
  /** Whether a plugin provides the resource, or did so lately. Other extended resources are only counted. */
  has(resource: string): boolean;
  /** Undefined while no plugin of the resource is connected. */
  plugin(resource: string): ConnectedPlugin | undefined;
  /** The devices of a plugin that has left are unhealthy. */
  devices(resource: string): readonly PluginDevice[];
  counts(): DeviceCounts;
  /** Calls the listener after each change of devices. */
  subscribe(listener: () => void): void;
  stop(): Promise<void>;
}

export interface ConnectedPlugin {
  readonly calls: DevicePlugin;
  readonly options: DevicePluginOptions;
}

export interface DeviceSupplyDeps {
  /** Absent: the node has no device plugins. */
  readonly devicePlugins: DevicePlugins | undefined;
  readonly files: NodeFiles;
  readonly time: Time;
  readonly logger: Logger;
}

interface Connection extends ConnectedPlugin {
  /** Undefined until the plugin has sent its first list. */
  devices?: readonly PluginDevice[];
}

interface Resource {
  /** The newest counts. During an update of its DaemonSet, a resource can have two plugins. */
  readonly connections: Connection[];
  /** The last list of a plugin that has left. */
  left?: { readonly devices: readonly PluginDevice[]; readonly atMs: number };
}

const apiVersion = 'v1beta1';
/** Upstream's limits: for the first answer of a plugin, and for the time that the devices of a lost plugin stay in the capacity. */
const dialMs = 10_000;
const graceMs = 300_000;

export function createDeviceSupply(deps: DeviceSupplyDeps, paths: PodPaths): DeviceSupply {
  const { time, logger } = deps;
  const resources = new Map<string, Resource>();
  const listeners: (() => void)[] = [];
  const tasks = new TaskGroup((name, error) => logger.log('error', `${name} failed`, { error: messageOf(error) }));
  let server: SocketService | undefined;

  const active = (name: string) => resources.get(name)?.connections.findLast(({ devices }) => devices);
  const isRecent = ({ left }: Resource): boolean => left !== undefined && time.monotonic() - left.atMs < graceMs;
  const has = (name: string): boolean => {
    const resource = resources.get(name);
    return resource !== undefined && (resource.connections.length > 0 || isRecent(resource));
  };
  const devices = (name: string) =>
    active(name)?.devices ?? (has(name) ? resources.get(name)?.left?.devices : []) ?? [];
  const file = createDeviceFile(deps, paths, 'resources', () => [...resources.keys()].filter(has));

  const follow = async (name: string, resource: Resource, connection: Connection): Promise<void> => {
    let reason = 'the plugin ended its list';
    try {
      for await (const list of connection.calls.watchDevices(tasks.signal)) {
        if (equalJson(list, connection.devices)) continue;
        connection.devices = list;
        for (const listener of listeners) listener();
      }
    } catch (error) {
      reason = messageOf(error);
    }
    connection.calls.close();
    if (tasks.signal.aborted) return;
    resource.left = { devices: devices(name).map((device) => ({ ...device, healthy: false })), atMs: time.monotonic() };
    resource.connections.splice(resource.connections.indexOf(connection), 1);
    logger.log('warn', 'device plugin disconnected', { resource: name, reason });
    for (const listener of listeners) listener();
  };

  const add = async (name: string, socket: string): Promise<DevicePlugin> => {
    const connection = await dial(deps, socket, tasks.signal);
    const resource = resources.get(name) ?? { connections: [] };
    resources.set(name, resource);
    resource.connections.push(connection);
    // Before the node offers the resource. Otherwise the next kubelet could start containers without their devices.
    await file.save().catch((error: unknown) => {
      resource.connections.splice(resource.connections.indexOf(connection), 1);
      connection.calls.close();
      throw error;
    });
    logger.log('info', 'device plugin registered', { resource: name, socket });
    tasks.start('follow a device plugin', () => follow(name, resource, connection));
    return connection.calls;
  };

  return {
    async load() {
      const left = { devices: [], atMs: time.monotonic() };
      for (const name of await file.read()) resources.set(name, { connections: [], left });
    },
    async serve() {
      server = await serveRegistration(deps, devicePluginsDirectory(paths), add);
      if (tasks.signal.aborted) await server?.stop();
    },
    handler: pluginHandler(add),
    has,
    plugin: active,
    devices,
    counts() {
      const count = (all: readonly PluginDevice[]) => ({
        all: all.length,
        healthy: all.filter((d) => d.healthy).length,
      });
      return new Map([...resources.keys()].map((name) => [name, count(devices(name))]));
    },
    subscribe: (listener) => void listeners.push(listener),
    async stop() {
      await Promise.all([tasks.stop(), server?.stop()]);
    },
  };
}

type AddPlugin = (resource: string, socket: string) => Promise<DevicePlugin>;

async function serveRegistration(
  { devicePlugins, files, logger }: DeviceSupplyDeps,
  directory: string,
  add: AddPlugin,
) {
  await files.makeDirectory(directory, { mode: 0o750 });
  for (const name of await files.list(directory)) {
    if ((await files.stat(`${directory}/${name}`))?.type === 'socket') await files.remove(`${directory}/${name}`);
  }
  return devicePlugins?.serveRegistration(`${directory}/kubelet.sock`, async ({ version, endpoint, resourceName }) => {
    try {
      if (version !== apiVersion) {
        const supported = `Supported version is ["${apiVersion}"]`;
        throw new Error(`requested API version "${version}" is not supported by kubelet. ${supported}`);
      }
      if (!isDeviceName(resourceName)) throw new Error(invalidName(resourceName));
      await add(resourceName, `${directory}/${endpoint}`);
    } catch (error) {
      logger.log('warn', 'a device plugin was refused', { resource: resourceName, error: messageOf(error) });
      throw error;
    }
  });
}

function pluginHandler(add: AddPlugin): PluginHandler {
  return {
    problem({ name, supportedVersions }) {
      if (!isDeviceName(name)) return `invalid name of device plugin socket: ${invalidName(name)}`;
      if (supportedVersions.includes(apiVersion)) return undefined;
      return `manager version, ${apiVersion}, is not among plugin supported versions [${supportedVersions.join(' ')}]`;
    },
    async register({ name, endpoint }) {
      const { close } = await add(name, endpoint);
      return { close };
    },
  };
}

function isDeviceName(name: string): boolean {
  return isExtendedResource(name) && qualifiedNameErrors(`requests.${name}`).length === 0;
}

function invalidName(name: string): string {
  return `the ResourceName "${name}" is invalid`;
}

/** A plugin can register a moment before it listens. */
async function dial({ devicePlugins, time }: DeviceSupplyDeps, socket: string, signal: AbortSignal) {
  if (!devicePlugins) throw new Error('this node runs no device plugins');
  const calls = devicePlugins.connect(socket);
  const untilMs = time.monotonic() + dialMs;
  for (;;) {
    try {
      return { calls, options: await calls.options() };
    } catch (error) {
      if (time.monotonic() >= untilMs || signal.aborted) {
        calls.close();
        throw new Error(`failed to dial device plugin: ${messageOf(error)}`);
      }
      await sleep(time, 250, signal);
    }
  }
}

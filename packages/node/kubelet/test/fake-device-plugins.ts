import { type AsyncQueue, createAsyncQueue } from '@trireme/base';
import type {
  DeviceAccess,
  DevicePlugin,
  DevicePluginOptions,
  DevicePlugins,
  DeviceRegistration,
  PluginDevice,
  PodResourcesSource,
} from '@trireme/ports';

export interface FakePluginOptions extends Partial<DevicePluginOptions> {
  readonly access?: Partial<DeviceAccess>;
}

/** A plugin that prefers its last devices, and names a container's devices in the variable IDS. */
export interface FakePlugin {
  /** 'allocate a,b' */
  readonly calls: string[];
  /** Calls with these names fail. */
  readonly failing: Set<string>;
  /** An id that ends with '!' is unhealthy. */
  offer(...ids: string[]): void;
  /** Ends the connections of the kubelet. */
  leave(): void;
}

export interface FakeDevicePlugins extends DevicePlugins {
  /** Makes a plugin listen at a socket. */
  listen(socket: string, ids: string[], options?: FakePluginOptions): FakePlugin;
  register(request: DeviceRegistration): Promise<void>;
  podResources(): PodResourcesSource | undefined;
}

export function createFakeDevicePlugins(): FakeDevicePlugins {
  const listening = new Map<string, () => DevicePlugin>();
  const served: { register?: FakeDevicePlugins['register']; source?: PodResourcesSource } = {};
  const service = { stop: async () => undefined };
  return {
    async serveRegistration(_socket, register) {
      served.register = register;
      return service;
    },
    async servePodResources(_socket, source) {
      served.source = source;
      return service;
    },
    connect: (socket) => (listening.get(socket) as () => DevicePlugin)(),
    listen(socket, ids, options = {}) {
      const { control, connect } = createPlugin(ids, options);
      listening.set(socket, connect);
      return control;
    },
    register: async (request) => served.register?.(request),
    podResources: () => served.source,
  };
}

function createPlugin(first: string[], { access, ...options }: FakePluginOptions) {
  const watches: AsyncQueue<readonly PluginDevice[]>[] = [];
  let offered = first;
  const list = () => offered.map((id) => ({ id: id.replace('!', ''), healthy: !id.endsWith('!'), numaNodes: [] }));
  const control: FakePlugin = {
    calls: [],
    failing: new Set(),
    offer(...ids) {
      offered = ids;
      for (const watch of watches) watch.push(list());
    },
    leave() {
      for (const watch of watches.splice(0)) watch.fail(new Error('connection lost'));
    },
  };
  const enter = (call: string, ids: readonly string[]): void => {
    if (control.failing.has(call)) throw new Error(`${call} failed`);
    control.calls.push(`${call} ${ids.join()}`);
  };
  const connect = (): DevicePlugin => {
    const watch = createAsyncQueue<readonly PluginDevice[]>();
    return {
      options: async () => ({ preStartRequired: false, getPreferredAllocationAvailable: false, ...options }),
      watchDevices(signal) {
        watches.push(watch);
        signal.addEventListener('abort', () => watch.end());
        watch.push(list());
        return watch;
      },
      preferredDevices: async (available, _included, size) => ['unknown', ...available.slice(-size)],
      async allocate(ids) {
        enter('allocate', ids);
        return { envs: { IDS: ids.join() }, mounts: [], devices: [], annotations: {}, cdiDevices: [], ...access };
      },
      preStartContainer: async (ids) => enter('prestart', ids),
      close: () => watch.end(),
    };
  };
  return { control, connect };
}

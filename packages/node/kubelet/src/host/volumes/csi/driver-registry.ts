import type {
  BuiltInStorage,
  Logger,
  StorageCapability,
  StorageDriver,
  StorageDrivers,
  StorageNodeInfo,
} from '@trireme/ports';
import type { PluginHandler } from '../../plugins/plugin-registry.ts';

/** A driver that registered. Its capabilities do not change while it runs. */
export interface RegisteredDriver extends Omit<StorageDriver, 'nodeInfo' | 'capabilities' | 'close'> {
  readonly capabilities: ReadonlySet<StorageCapability>;
}

/** The storage drivers that have registered. */
export interface DriverRegistry extends PluginHandler {
  /** Throws upstream's message if no driver has registered under this name. */
  find(name: string): RegisteredDriver;
}

/** Publishes the drivers of this node in the API. */
export interface DriverRecord {
  add(name: string, info: StorageNodeInfo): Promise<void>;
  remove(name: string): Promise<void>;
}

export interface DriverRegistryDeps {
  readonly storage: StorageDrivers | undefined;
  readonly builtIn?: BuiltInStorage | undefined;
  readonly record: DriverRecord;
  readonly logger: Logger;
}

export function createDriverRegistry({ storage, builtIn, record, logger }: DriverRegistryDeps): DriverRegistry {
  const drivers = new Map<string, RegisteredDriver>(builtIn && [[builtIn.name, builtIn]]);
  return {
    find(name) {
      const found = drivers.get(name);
      if (found) return found;
      throw new Error(`driver name ${name} not found in the list of registered CSI drivers`);
    },
    problem({ name, supportedVersions: versions }) {
      const failed = `kubernetes.io/csi: ValidatePlugin for CSI driver "${name}" failed.`;
      if (!versions.some((version) => /^v?1\./.test(version))) {
        return `${failed} None of the versions specified [${versions.map((each) => `"${each}"`).join(' ')}] are supported`;
      }
      return drivers.has(name) ? `${failed} Another driver with the same name is already registered` : undefined;
    },
    async register({ name, endpoint }) {
      if (!storage) throw new Error('this node runs no storage drivers');
      const connection = storage.connect(endpoint);
      try {
        const driver = { ...connection, capabilities: await connection.capabilities() };
        await record.add(name, await connection.nodeInfo());
        drivers.set(name, driver);
      } catch (error) {
        connection.close();
        throw error;
      }
      logger.log('info', 'storage driver registered', { driver: name });
      return {
        remove: () => record.remove(name),
        close() {
          drivers.delete(name);
          connection.close();
        },
      };
    },
  };
}

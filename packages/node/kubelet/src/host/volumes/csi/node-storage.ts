import type { ApiClient } from '@trireme/client';
import type { BuiltInStorage, Logger, NodeFiles, StorageDrivers, Time } from '@trireme/ports';
import type { Node } from '@trireme/schema/types/core/v1';
import { type PodPaths, pluginRegistryDirectory } from '../../../pod-paths.ts';
import type { ObjectReader } from '../../object-reader.ts';
import { createPluginRegistry, type PluginHandler } from '../../plugins/plugin-registry.ts';
import { sharedRuns } from '../../shared-runs.ts';
import type { TokenSource } from '../token-source.ts';
import { createAttachedVolumes } from './attached-volumes.ts';
import { createCsiNodeRecord } from './csi-node-record.ts';
import { createDriverCalls } from './driver-calls.ts';
import { createDriverRegistry } from './driver-registry.ts';
import { createDriverVolumes, type DriverVolumes } from './driver-volumes.ts';
import { createVolumeRecords } from './volume-records.ts';

/** The storage drivers of this node, and the volumes that they mount. */
export interface NodeStorage {
  readonly volumes: DriverVolumes;
  /** Follows the sockets of drivers, and publishes the drivers of the node. Call it again and again. */
  syncDrivers(): Promise<void>;
  /** Releases volumes that no pod uses. Call it again and again: a driver can refuse at first. */
  releaseUnused(): Promise<void>;
  stop(): void;
}

export interface NodeStorageDeps {
  readonly client: ApiClient;
  /** Absent: this node has no storage drivers. */
  readonly storage?: StorageDrivers | undefined;
  readonly builtIn?: BuiltInStorage | undefined;
  /** Other plugins register in the same directory as storage drivers. By their type. */
  readonly otherPlugins?: ReadonlyMap<string, PluginHandler> | undefined;
  readonly objects: ObjectReader;
  readonly tokens: TokenSource;
  readonly files: NodeFiles;
  /** Undefined until the node is registered. */
  readonly currentNode: () => Node | undefined;
  readonly time: Time;
  readonly logger: Logger;
}

export function createNodeStorage(deps: NodeStorageDeps, nodeName: string, paths: PodPaths): NodeStorage {
  const { client, storage, objects, tokens, files, currentNode, time, logger } = deps;
  const record = createCsiNodeRecord(client, time, nodeName);
  const registryDirectory = pluginRegistryDirectory(paths);
  const registry = createDriverRegistry({ storage, builtIn: deps.builtIn, record, logger });
  const handlers = new Map([['CSIPlugin', registry], ...(deps.otherPlugins ?? [])]);
  const plugins =
    storage && createPluginRegistry({ registration: storage, handlers, files, time, logger }, registryDirectory);
  const records = createVolumeRecords(files, paths);
  const attached = createAttachedVolumes({ client, objects, records, currentNode, time }, nodeName);
  const calls = createDriverCalls({ objects, tokens });
  let isPublished = false;
  const volumes = createDriverVolumes({ registry, records, attached, calls, objects, files, logger }, nodeName, paths);
  return {
    volumes,
    async releaseUnused() {
      if (storage) await volumes.releaseUnused();
    },
    syncDrivers: sharedRuns(async () => {
      if (!plugins) return;
      if (!isPublished) {
        await files.makeDirectory(registryDirectory, { mode: 0o750 });
        await record.start();
        isPublished = true;
      }
      await plugins.sync();
    }),
    stop: () => plugins?.close(),
  };
}

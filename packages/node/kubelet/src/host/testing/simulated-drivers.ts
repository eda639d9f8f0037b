import type {
  PublishRequest,
  StageRequest,
  StorageCapability,
  StorageDriver,
  StorageDrivers,
  StorageNodeInfo,
} from '@trireme/ports';
import { StorageDriverError } from '@trireme/ports';
import type { MemoryNodeFiles } from './memory-node-files.ts';

/** A storage driver on a simulated node. It mounts empty directories, and refuses calls that the specification forbids. */
export interface SimulatedDriver {
  readonly name: string;
  /** Every call that changed a volume, in order: 'stage disk-1'. */
  readonly calls: readonly string[];
  /** The last request of each kind. */
  readonly last: { stage?: StageRequest; publish?: PublishRequest };
  /** Makes these calls fail with a message: `{ stage: 'disk is broken' }`. 'NotFound' is that status. */
  fail(messages: Readonly<Record<string, string>>): void;
  /** Calls of `unstage` return only after this. */
  delayUnstage(until: Promise<unknown>): void;
}

export interface SimulatedDrivers extends StorageDrivers {
  /** Starts a driver and creates its socket for the registration. */
  start(name: string, options?: SimulatedDriverOptions): SimulatedDriver;
  /** What the kubelet told the program behind a socket: 'registered' or an error. */
  answers(): readonly string[];
}

export interface SimulatedDriverOptions {
  readonly capabilities?: readonly StorageCapability[];
  readonly info?: Partial<StorageNodeInfo>;
}

export function createSimulatedDrivers(files: MemoryNodeFiles, registry: string): SimulatedDrivers {
  const bySocket = new Map<string, { readonly name: string; readonly driver: StorageDriver }>();
  const answers: string[] = [];
  const at = (socket: string) => {
    const found = bySocket.get(socket);
    if (found) return found;
    throw new StorageDriverError('unavailable', `rpc error: code = Unavailable desc = no program at ${socket}`);
  };
  return {
    pluginInfo: async (socket) => {
      const { name } = at(socket);
      return { type: 'CSIPlugin', name, endpoint: socket, supportedVersions: ['1.0.0'] };
    },
    async notifyRegistration(socket, error) {
      answers.push(`${at(socket).name}: ${error ?? 'registered'}`);
    },
    connect: (socket) => at(socket).driver,
    start(name, options = {}) {
      const socket = `${registry}/${name}-reg.sock`;
      const { driver, control } = createDriver(files, name, options);
      bySocket.set(socket, { name, driver });
      files.addSocket(socket);
      return control;
    },
    answers: () => answers,
  };
}

function createDriver(files: MemoryNodeFiles, name: string, { capabilities = [], info = {} }: SimulatedDriverOptions) {
  const calls: string[] = [];
  const last: SimulatedDriver['last'] = {};
  const staged = new Set<string>();
  let failures: Readonly<Record<string, string>> = {};
  let unstaged: Promise<unknown> | undefined;

  const enter = (call: string, volumeId: string): void => {
    const message = failures[call];
    calls.push(message === undefined ? `${call} ${volumeId}` : `${call} ${volumeId} failed`);
    if (message === 'NotFound') throw new StorageDriverError('not-found', 'rpc error: code = NotFound desc = gone');
    if (message !== undefined) throw refused(`Internal desc = ${message}`);
  };
  const driver: StorageDriver = {
    nodeInfo: async () => ({ nodeId: `${name}-node`, maxVolumesPerNode: 0, topology: {}, ...info }),
    capabilities: async () => new Set(capabilities),
    async stage(request) {
      last.stage = request;
      enter('stage', request.volumeId);
      if (!(await files.stat(request.stagingTargetPath))) throw refused('InvalidArgument desc = no staging path');
      staged.add(request.stagingTargetPath);
    },
    async unstage({ volumeId, stagingTargetPath }) {
      enter('unstage', volumeId);
      await unstaged;
      staged.delete(stagingTargetPath);
    },
    async publish(request) {
      last.publish = request;
      enter('publish', request.volumeId);
      const isStaged = staged.has(request.stagingTargetPath);
      if (request.stagingTargetPath !== '' && !isStaged)
        throw refused('FailedPrecondition desc = volume is not staged');
      files.addMount(request.targetPath);
    },
    async unpublish({ volumeId, targetPath }) {
      enter('unpublish', volumeId);
      await files.unmount(targetPath);
    },
    async expand({ volumeId, requiredBytes }) {
      enter('expand', `${volumeId} to ${requiredBytes}`);
    },
    stats: async () => [{ unit: 'BYTES', available: 60, total: 100, used: 40 }],
    close: () => undefined,
  };
  const control: SimulatedDriver = {
    name,
    calls,
    last,
    fail(messages) {
      failures = messages;
    },
    delayUnstage(until) {
      unstaged = until;
    },
  };
  return { driver, control };
}

function refused(text: string): StorageDriverError {
  return new StorageDriverError('failed', `rpc error: code = ${text}`);
}

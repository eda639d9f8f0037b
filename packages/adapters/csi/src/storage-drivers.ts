import {
  createGrpcChannel,
  createGrpcCodec,
  type GrpcChannel,
  grpcCodes,
  grpcErrorText,
  hasGrpcCode,
} from '@trireme/adapter-grpc';
import type {
  PluginInfo,
  StorageCapability,
  StorageDriver,
  StorageDrivers,
  StorageUsage,
  VolumeCapability,
} from '@trireme/ports';
import { StorageDriverError, type StorageDriverErrorCode } from '@trireme/ports';
import { csiNodeProto, registrationProto } from './csi-proto.ts';

const codes: readonly (readonly [number, StorageDriverErrorCode])[] = [
  [grpcCodes.invalidArgument, 'infeasible'],
  [grpcCodes.notFound, 'not-found'],
  [grpcCodes.failedPrecondition, 'in-use'],
  [grpcCodes.outOfRange, 'infeasible'],
  [grpcCodes.unavailable, 'unavailable'],
];

function toDriverError(error: unknown): StorageDriverError {
  const code = codes.find(([number]) => hasGrpcCode(error, number))?.[1] ?? 'failed';
  return new StorageDriverError(code, grpcErrorText(error), { cause: error });
}

/** Upstream's limits. */
const driverTimeoutMs = 120_000;
const registrationTimeoutMs = 10_000;

/** The storage drivers that listen on unix sockets of this machine. */
export function createStorageDrivers(): StorageDrivers {
  const register = async <Response>(socket: string, method: string, request: object): Promise<Response> => {
    const channel = createGrpcChannel(socket, () => createGrpcCodec(registrationProto));
    try {
      return await channel.unary<Response>('Registration', method, request, { timeoutMs: registrationTimeoutMs });
    } catch (error) {
      throw toDriverError(error);
    } finally {
      channel.close();
    }
  };
  return {
    pluginInfo: (socket) => register<PluginInfo>(socket, 'GetInfo', {}),
    async notifyRegistration(socket, error = '') {
      await register(socket, 'NotifyRegistrationStatus', { pluginRegistered: error === '', error });
    },
    connect: (socket) => driverAt(createGrpcChannel(socket, () => createGrpcCodec(csiNodeProto))),
  };
}

interface NodeInfoMessage {
  readonly nodeId: string;
  readonly maxVolumesPerNode: number;
  readonly accessibleTopology: { readonly segments: Readonly<Record<string, string>> } | null;
}

interface CapabilitiesMessage {
  readonly capabilities?: readonly { readonly rpc?: { readonly type: StorageCapability } | null }[];
}

function driverAt(channel: GrpcChannel): StorageDriver {
  const call = async <Response>(method: string, request: object): Promise<Response> => {
    try {
      return await channel.unary<Response>('Node', method, request, { timeoutMs: driverTimeoutMs });
    } catch (error) {
      throw toDriverError(error);
    }
  };
  const run = async (method: string, request: object): Promise<void> => {
    await call(method, request);
  };
  return {
    async nodeInfo() {
      const info = await call<NodeInfoMessage>('NodeGetInfo', {});
      const { nodeId, maxVolumesPerNode, accessibleTopology } = info;
      return { nodeId, maxVolumesPerNode, topology: accessibleTopology?.segments ?? {} };
    },
    async capabilities() {
      const { capabilities = [] } = await call<CapabilitiesMessage>('NodeGetCapabilities', {});
      return new Set(capabilities.flatMap(({ rpc }) => (rpc ? [rpc.type] : [])));
    },
    stage: (request) => run('NodeStageVolume', withCapability(request)),
    unstage: (request) => run('NodeUnstageVolume', request),
    publish: (request) => run('NodePublishVolume', withCapability(request)),
    unpublish: (request) => run('NodeUnpublishVolume', request),
    expand: ({ requiredBytes, ...request }) =>
      run('NodeExpandVolume', { ...withCapability(request), capacityRange: { requiredBytes } }),
    async stats(request) {
      const { usage = [] } = await call<{ readonly usage?: readonly StorageUsage[] }>('NodeGetVolumeStats', request);
      return usage;
    },
    close: () => channel.close(),
  };
}

/** The capability as a message of CSI. */
function withCapability<T extends { readonly volumeCapability: VolumeCapability }>(request: T): object {
  const { accessMode, mount } = request.volumeCapability;
  const access = mount ? { mount } : { block: {} };
  return { ...request, volumeCapability: { accessMode: { mode: accessMode }, ...access } };
}

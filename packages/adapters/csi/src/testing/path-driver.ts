import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { createGrpcCodec } from '@trireme/adapter-grpc';
import { type Answer, type GrpcServer, serveGrpc } from '@trireme/adapter-grpc/testing';
import { csiNodeProto, registrationProto } from '../csi-proto.ts';
import { controllerProto } from './controller-proto.ts';

export interface PathDriverOptions {
  readonly name: string;
  readonly nodeId: string;
  readonly socketPath: string;
  /** Each volume is a directory in this one. */
  readonly directory: string;
  /** In `plugins_registry` of a kubelet. Absent: another program registers the driver. */
  readonly registrationSocket?: string | undefined;
  /** The root directory of the kubelet's mount namespace, such as /proc/PID/root. Default: that of this process. */
  readonly root?: string | undefined;
  readonly mount: (source: string, target: string) => Promise<void>;
  readonly unmount: (target: string) => Promise<void>;
  /** Called with each method, before it acts. It can throw `{ code, details }`. */
  readonly onCall?: ((method: string, request: Record<string, unknown>) => void) | undefined;
}

/** A storage driver for tests: directories of this machine, with all steps that a network disk has. */
export async function startPathDriver(options: PathDriverOptions): Promise<GrpcServer> {
  const { name, socketPath, registrationSocket } = options;
  const { controller, node } = volumeServices(options);
  const identity: Record<string, Answer> = {
    GetPluginInfo: () => ({ name, vendorVersion: '1.0.0' }),
    GetPluginCapabilities: () => ({
      capabilities: [{ service: { type: 'CONTROLLER_SERVICE' } }, { volumeExpansion: { type: 'ONLINE' } }],
    }),
    Probe: () => ({}),
  };
  const observed = (answers: Record<string, Answer>): Record<string, Answer> =>
    Object.fromEntries(
      Object.entries(answers).map(([method, answer]) => [
        method,
        async (request) => {
          options.onCall?.(method, request);
          return answer(request);
        },
      ]),
    );
  const services = { Identity: observed(identity), Controller: observed(controller), Node: observed(node) };
  const server = await serveGrpc(socketPath, await createGrpcCodec(csiNodeProto + controllerProto), services);
  if (!registrationSocket) return server;
  const Registration: Record<string, Answer> = {
    GetInfo: () => ({ type: 'CSIPlugin', name, endpoint: socketPath, supportedVersions: ['1.0.0'] }),
    NotifyRegistrationStatus(request) {
      options.onCall?.('NotifyRegistrationStatus', request);
      return {};
    },
  };
  const registration = await serveGrpc(registrationSocket, await createGrpcCodec(registrationProto), { Registration });
  return {
    async stop() {
      await registration.stop();
      await server.stop();
    },
  };
}

function volumeServices({ nodeId, directory, root = '', mount, unmount }: PathDriverOptions) {
  const directoryOf = (id: unknown): string => join(directory, String(id));
  const staged = new Set<string>();
  const published = new Set<string>();
  const controller: Record<string, Answer> = {
    ControllerGetCapabilities: () => rpcs('CREATE_DELETE_VOLUME', 'PUBLISH_UNPUBLISH_VOLUME', 'EXPAND_VOLUME'),
    async CreateVolume({ name: volume, capacityRange }) {
      await mkdir(directoryOf(volume), { recursive: true });
      return {
        volume: { volumeId: volume, capacityBytes: bytesOf(capacityRange), volumeContext: { kind: 'directory' } },
      };
    },
    async DeleteVolume({ volumeId }) {
      await rm(directoryOf(volumeId), { recursive: true, force: true });
      return {};
    },
    ControllerPublishVolume: ({ nodeId: target }) => ({ publishContext: { device: `on-${target}` } }),
    ControllerUnpublishVolume: () => ({}),
    ControllerExpandVolume: ({ capacityRange }) => ({
      capacityBytes: bytesOf(capacityRange),
      nodeExpansionRequired: true,
    }),
  };
  const node: Record<string, Answer> = {
    NodeGetInfo: () => ({ nodeId, maxVolumesPerNode: 8 }),
    NodeGetCapabilities: () => rpcs('STAGE_UNSTAGE_VOLUME', 'EXPAND_VOLUME', 'GET_VOLUME_STATS'),
    async NodeStageVolume({ volumeId, stagingTargetPath, publishContext }) {
      if ((publishContext as { device?: string }).device !== `on-${nodeId}`) throw failedPrecondition('not attached');
      await once(staged, stagingTargetPath, (path) => mount(directoryOf(volumeId), path));
      return {};
    },
    async NodeUnstageVolume({ stagingTargetPath }) {
      if (staged.delete(String(stagingTargetPath))) await unmount(String(stagingTargetPath));
      return {};
    },
    async NodePublishVolume({ stagingTargetPath, targetPath }) {
      if (!staged.has(String(stagingTargetPath))) throw failedPrecondition('not staged');
      await once(published, targetPath, async (path) => {
        await mkdir(root + path, { recursive: true });
        await mount(String(stagingTargetPath), path);
      });
      return {};
    },
    async NodeUnpublishVolume({ targetPath }) {
      if (published.delete(String(targetPath))) await unmount(String(targetPath));
      await rm(root + String(targetPath), { recursive: true, force: true });
      return {};
    },
    NodeExpandVolume: ({ capacityRange }) => ({ capacityBytes: bytesOf(capacityRange) }),
    NodeGetVolumeStats: () => ({ usage: [{ unit: 'BYTES', total: 100, used: 40, available: 60 }] }),
  };
  return { controller, node };
}

/** Mounts a path unless that was done before: all calls of CSI can be repeated. */
async function once(done: Set<string>, path: unknown, mount: (path: string) => Promise<void>): Promise<void> {
  if (done.has(String(path))) return;
  await mount(String(path));
  done.add(String(path));
}

const rpcs = (...types: readonly string[]) => ({ capabilities: types.map((type) => ({ rpc: { type } })) });

const bytesOf = (range: unknown): number => (range as { requiredBytes?: number } | null)?.requiredBytes ?? 0;

const failedPrecondition = (details: string) => ({ code: 9, details });

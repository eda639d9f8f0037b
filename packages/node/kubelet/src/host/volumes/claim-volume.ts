import { isControlledBy } from '@trireme/api-machinery';
import { messageOf } from '@trireme/base';
import { claimNameOf } from '@trireme/rules/pods';
import { isUsableOn } from '@trireme/rules/volumes';
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';
import { podUid } from '../../identity.ts';
import { formerClaimLinksDirectory } from '../../pod-paths.ts';
import type { ObjectReader } from '../object-reader.ts';
import type { ClaimGrowth } from './claim-growth.ts';
import type { ClaimLimits } from './claim-limits.ts';
import { builtInPathOf, type ClaimPathDeps, guardOwnPath, isStillThere, preparePath } from './claim-path.ts';
import { volumeOfClaim } from './csi/driver-volume.ts';
import type { DriverVolumes } from './csi/driver-volumes.ts';
import type { LocalVolumes } from './local-volume.ts';
import type { RemoteVolumes } from './remote/remote-volumes.ts';
import type { VolumePlugin, VolumeRequest } from './volume-plugin.ts';
import { mountFailed, VolumeError } from './volume-plugin.ts';

export interface ClaimVolumeDeps extends ClaimPathDeps {
  readonly objects: Pick<ObjectReader, 'claim' | 'volume'>;
  /** The node of this kubelet; undefined until it is registered. */
  readonly currentNode: () => Node | undefined;
  /** Mounts the volumes of storage drivers. */
  readonly drivers: DriverVolumes;
  readonly growth: ClaimGrowth;
  readonly limits: ClaimLimits;
}

/**
 * Claims whose volume is a path or device of the node, is on a server, or is mounted by a storage driver. The pod's directory has
 * a link to the path, which containers mount.
 */
export function createClaimPlugin(deps: ClaimVolumeDeps, remote: RemoteVolumes, local: LocalVolumes): VolumePlugin {
  const { files, paths, objects, currentNode, drivers, growth, limits } = deps;
  /** The directories of volumes that can change while a pod uses them: those of drivers, and those with a limit. */
  const changing = new Set<string>();
  /** The volumes that are paths of the node, by their directory in the pod, with the request that mounted them. */
  const onNode = new Map<string, { readonly bound: PersistentVolume; readonly request: VolumeRequest }>();

  const find = async ({ pod, volume }: VolumeRequest): Promise<BoundClaim> => {
    const claimName = claimNameOf(volume, pod.metadata.name) ?? '';
    return boundVolume(objects, pod, claimName, volume.ephemeral !== undefined).catch((error: unknown) => {
      const message = `error processing PVC ${pod.metadata.namespace}/${claimName}: ${messageOf(error)}`;
      throw unprocessed(volume.name, message, error);
    });
  };

  const limit = async (directory: string, claim: PersistentVolumeClaim, bound: PersistentVolume): Promise<void> => {
    const path = builtInPathOf(paths, bound);
    if (path !== undefined && (await limits.apply(claim, bound, path))) changing.add(directory);
    else changing.delete(directory);
  };

  const mountWithoutDriver = async (request: VolumeRequest, claim: PersistentVolumeClaim, bound: PersistentVolume) => {
    const { pod } = request;
    const path =
      (await remote.mountClaim(request, claim, bound.spec)) ?? (await preparePath(deps, bound, { claim, pod }));
    if (bound.spec.local) await local.mount(podUid(pod), bound.metadata.name, path);
    return path;
  };

  const plugin: VolumePlugin = {
    async mount(request) {
      const { pod, volume, directory } = request;
      const { claim, volume: bound } = await find(request);
      const { name } = bound.metadata;
      const problem = modeProblem(pod, volume.name, bound.spec.volumeMode === 'Block');
      if (problem !== undefined) throw unprocessed(volume.name, problem);
      if (!isUsableOn(bound, currentNode())) {
        const message = `MountVolume.NodeAffinity check failed for volume "${name}" : no matching NodeSelectorTerms`;
        throw new VolumeError('FailedMount', message);
      }
      const ofDriver = volumeOfClaim(bound, volume.persistentVolumeClaim?.readOnly ?? false);
      if (ofDriver) changing.add(directory);
      const path = ofDriver
        ? await drivers.mount(pod, ofDriver)
        : await mountWithoutDriver(request, claim, bound).catch((error: unknown) => {
            throw mountFailed(name, messageOf(error), error);
          });
      if (ofDriver) await growth.apply(pod, claim, bound, ofDriver);
      else await limit(directory, claim, bound);
      await files.makeDirectory(directory.slice(0, directory.lastIndexOf('/')), { mode: 0o750 });
      await files.symlink(path, directory);
      await files.remove(`${formerClaimLinksDirectory(paths, podUid(pod))}/${volume.name}`);
      if (bound.spec.local || bound.spec.hostPath) onNode.set(directory, { bound, request });
    },
    async verify({ pod, directory }) {
      const mounted = onNode.get(directory);
      // The check needs no server, so containers restart while the cluster is away.
      if (!mounted) return;
      await guardOwnPath(deps, mounted.bound);
      if (!(await isStillThere(deps, mounted.bound))) await plugin.mount({ ...mounted.request, pod });
    },
    async refresh(request) {
      const { pod, volume, directory } = request;
      const mounted = onNode.get(directory);
      if (mounted) await guardOwnPath(deps, mounted.bound);
      if (!changing.has(directory)) return;
      const { claim, volume: bound } = await find(request);
      const ofDriver = volumeOfClaim(bound, volume.persistentVolumeClaim?.readOnly ?? false);
      if (!ofDriver) return limit(directory, claim, bound);
      await drivers.refresh(pod, ofDriver);
      await growth.apply(pod, claim, bound, ofDriver);
    },
    async unmount({ directory }) {
      changing.delete(directory);
      const mounted = onNode.get(directory);
      // A last look for files. A lost path must not keep the pod from ending.
      if (mounted) await guardOwnPath(deps, mounted.bound).catch(() => undefined);
      onNode.delete(directory);
      await files.remove(directory);
    },
  };
  return plugin;
}

/** Why the containers cannot use the volume as they ask: as a directory or as a device. */
function modeProblem({ spec }: Pod, name: string, isBlock: boolean): string | undefined {
  const containers = [...spec.containers, ...(spec.initContainers ?? [])];
  const [mode, wrong] = isBlock ? ['Block', 'volumeMounts'] : ['Filesystem', 'volumeDevices'];
  const isWrong = containers.some(({ volumeMounts = [], volumeDevices = [] }) =>
    (isBlock ? volumeMounts : volumeDevices).some((use) => use.name === name),
  );
  return isWrong ? `volume ${name} has volumeMode ${mode}, but is specified in ${wrong}` : undefined;
}

interface BoundClaim {
  readonly claim: PersistentVolumeClaim;
  readonly volume: PersistentVolume;
}

/** A volume whose claim is not ready. The pod waits, and its event has upstream's text. */
function unprocessed(volume: string, why: string, cause?: unknown): VolumeError {
  const message = `Unable to attach or mount volumes: unmounted volumes=[${volume}], unattached volumes=[], failed to process volumes=[${volume}]: ${why}`;
  return new VolumeError('FailedMount', message, { cause });
}

async function boundVolume(
  objects: ClaimVolumeDeps['objects'],
  pod: Pod,
  claimName: string,
  isEphemeral: boolean,
): Promise<BoundClaim> {
  const claim = await objects.claim(pod.metadata.namespace ?? '', claimName);
  const problem = claimProblem(claim, claimName);
  if (!claim || problem !== undefined) throw new Error(problem);
  if (isEphemeral && !isControlledBy(claim, pod.metadata.uid)) {
    throw new Error(
      `PVC ${pod.metadata.namespace}/${claimName} was not created for pod ${pod.metadata.namespace}/${pod.metadata.name} (pod is not owner)`,
    );
  }
  const name = claim.spec.volumeName ?? '';
  const volume = await objects.volume(name);
  if (!volume) {
    throw new Error(`failed to fetch PV ${name} from API server: persistentvolumes "${name}" not found`);
  }
  const { claimRef } = volume.spec;
  if (!claimRef) {
    throw new Error(
      `found PV object ${name} but it has a nil pv.Spec.ClaimRef indicating it is not yet bound to the claim`,
    );
  }
  if (claimRef.uid === claim.metadata.uid) return { claim, volume };
  throw new Error(
    `found PV object ${name} but its pv.Spec.ClaimRef.UID ${claimRef.uid} does not point to claim.UID ${claim.metadata.uid}`,
  );
}

function claimProblem(claim: PersistentVolumeClaim | undefined, name: string): string | undefined {
  if (!claim) return `failed to fetch PVC from API server: persistentvolumeclaims "${name}" not found`;
  const { deletionTimestamp, finalizers = [] } = claim.metadata;
  if (deletionTimestamp && !finalizers.includes('kubernetes.io/pvc-protection')) return 'PVC is being deleted';
  if (claim.status?.phase !== 'Bound') return 'PVC is not bound';
  return claim.spec.volumeName ? undefined : 'PVC has empty pvc.Spec.VolumeName';
}
